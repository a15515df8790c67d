/* What `check` varies for the sinks of the generic services, and the scope of their guarantees. */
#include "scenarios/read/services/rules.h"

const struct wiring_rule generic_rules[] = {
    /* This target is also where dead letters go, so it cannot be both. */
    {.scope = "no-dead-letters",
     .condition = "the failure policy is not dead_letter",
     .when = "policy=dead_letter",
     .set = "policy=drop"},
    {.set = "sink.destination=-*2|by_split"},
    {.when = "committer!=none", .set = "oracles+=ownership"},
    {.when = "sink.type=generic-staged", .set = "oracles+=staged-silence"},
    /* A duplicate of one record would look like an early write of an equal one. */
    {.when = "sink.type=generic-staged workload.empty=- workload.repeats=- "
             "workload.equal_payloads=- workload.file='' engine.barriers!=at_least_once",
     .set = "oracles+=no-early-visibility"},
    {0},
};

const struct wiring_rule table_rules[] = {
    /* An aborted checkpoint's rows are committed on their own, just before the next one's. */
    {.when = "committer=global $plan=absorb engine.checkpoint.concurrent=1 engine.barriers=-",
     .set = "oracles+=atomic-visibility faults.kinds-=checkpoint_aborted"},
    {.scope = "unit-ttl",
     .condition =
         "staged rows are committed before they expire, and the table remembers the commit",
     .set = "model.unit_ttl=30d model.history_retention=60d"},
    /* Beyond that the job may stop, but it must not lose rows silently. */
    {.when = "$plan=recover", .set = "$expires=no*3|yes"},
    {.when = "$expires=yes", .set = "model.unit_ttl=1s..20s"},
    {.scope = "unit-ttl", .when = "$expires=yes", .set = "stop_reasons+=expired"},
    {0},
};

const struct wiring_rule keyed_rules[] = {
    {.set = "model.batch_order=-|any model.validation=-|whole"},
    RULE_TIMELY_SEND("linger"),
    /* The store rejects an entry without a value: that is what poison.service sends. */
    {.set = "workload.empty=-"},
    {.when = "$bad=yes", .set = "workload.poison.service=-|1/6*2|1/2"},
    {.when = "has=distinct_keys workload.keys!=none", .set = "sink.extractor=-|true"},
    {.scope = "unique-ids",
     .condition = "the id extractor gives each record an id of its own",
     .when = "has!=distinct_keys",
     .set = "sink.extractor=true workload.keys=unique workload.repeats=0/1",
     .without = "sink.extractor=true"},
    {.when = "has=distinct_keys", .set = "oracles+=order-per-key"},
    {.scope = "ordered-batches",
     .condition = "order per key needs distinct_keys, or a store that applies a batch in order",
     .when = "option.distinct_keys=false model.batch_order=any",
     .set = "oracles-=order-per-key"},
    {.scope = "restored-rejections",
     .condition = "with buffer_in_state, a restored record that the store rejects stops the job",
     .when = "option.buffer_in_state=true workload.poison.service>0",
     .set = "stop_reasons+=rejected oracles-=checkpoint-durable,dead-letter-complete"},
    {.scope = "input-ends",
     .condition = "with buffer_in_state the input ends, since only that forces the buffer out",
     .when = "option.buffer_in_state=true",
     .set = "engine.bounded=true",
     .without = "engine.bounded=false"},
    {.scope = "id-window",
     .condition = "the store remembers an id until its last replay",
     .when = "guarantee!=at-least-once",
     .set = "model.id_window=0",
     .without = "model.id_window=1ms..2s"},
    {0},
};
