/* What `check` varies for the sinks of Cloud Tasks, and the scope of their guarantees. */
#include "scenarios/read/services/rules.h"

#define QUEUE "projects/p/locations/l/queues/q"

const struct wiring_rule cloudtasks_rules[] = {
    {.set = "option.queue=" QUEUE
            " model.queue=@option.queue model.admin_pause=-*3|true model.name_latency=-*3|20ms"},
    {.when = "$plan=absorb",
     .set = "absorbs+=RESOURCE_EXHAUSTED option.retry_max_attempts=-|2..4 "
            "budgets.attempts=@option.retry_max_attempts"},

    {.when = "$plan=exhaust committer=none workload.records<13",
     .set = "model.admin_missing=-*5|true"},
    {.when = "model.admin_missing=true", .set = "budgets.safety=1m engine.restart.delay=-"},

    /* Sinks that create a task as its record arrives. */
    {.when = "committer=none", .set = "sink.destination=-*2|by_split"},
    {.when = "sink.destination=by_split",
     .set = "model.queue=@option.queue{2}*3|@option.queue{12} workload.splits=2..12"},
    {.when = "sink.destination=by_split option.queue=" QUEUE,
     .set = "model.queue=@model.queue*2|'" QUEUE
            " projects/p/locations/m/queues/q projects/q/locations/l/queues/q'"},
    {.when = "committer=none $bad=yes", .set = "workload.poison.service=-|1/6*2|1/2"},
    {.when = "$bad=yes workload.records<13", .set = "workload.oversize=-*15|1/5"},
    {.when = "workload.oversize>0", .set = "workload.oversize_bytes=110000"},

    /* Sinks that name their tasks. */
    {.when = "guarantee=effectively-once", .set = "sink.extractor=true"},
    {.when = "guarantee=exactly-once", .set = "sink.extractor=-*2|true"},
    {.scope = "unique-ids",
     .condition = "an id extractor gives each record an id of its own",
     .when = "guarantee!=at-least-once sink.extractor=true",
     .set = "workload.keys=unique*15|none workload.repeats=0/1"},
    {.scope = "missing-id",
     .condition = "a record for which the id extractor returns nothing stops the job",
     .when = "guarantee!=at-least-once sink.extractor=true workload.keys=none",
     .set = "stop_reasons+=config,extractor,policy"},
    {.scope = "name-retention",
     .condition =
         "a record is replayed within the hour for which the queue remembers its task name",
     .when = "guarantee=effectively-once",
     .set = "faults.kinds-=pause model.tombstone_reading=fixed_ttl model.tombstone_ttl=9d",
     .without = "model.tombstone_reading=fixed_ttl model.tombstone_ttl=1h "
                "engine.downtimes+=after_release"},

    /* Sinks that stage tasks and create them on commit. */
    {.when = "has=name_retention",
     .set = "policy=fail option.name_retention=-*3|2h "
            "model.tombstone_ttl=@option.name_retention model.tombstone_reading=fixed_ttl "
            "option.clock_skew_allowance=- option.max_staged_tasks=-*7|1..20 "
            "option.max_staged_bytes=-*7|1000..8000"},

    /* A cap that every checkpoint interval stays within must never be reached. A job of more than 16
     * subtasks gets larger bursts by default. */
    {.when = "has=max_staged_tasks $plan=absorb", .set = "$paced=no*5|yes"},
    {.when = "$paced=yes",
     .set = "faults.kinds=order engine.sources=- engine.burst=- engine.record_interval=- "
            "engine.barriers=- engine.checkpoint.interval=- engine.checkpoint.duration=- "
            "link.latency=- option.max_staged_tasks=5 option.max_staged_bytes=-|6000"},
    {.when = "$paced=yes engine.checkpoint.interval=1s engine.record_interval=300ms "
             "engine.sources=1 engine.subtasks<17 engine.burst=1 engine.checkpoint.min_pause=0 "
             "option.max_staged_tasks>4 option.max_staged_bytes>5999 workload.file=''",
     .set = "$within_cap=yes"},
    {.scope = "staging-limit",
     .condition =
         "more than max_staged_tasks or max_staged_bytes between two commits stops the job",
     .when = "$within_cap=no option.max_staged_tasks<@workload.records",
     .set = "stop_reasons+=capacity"},
    {.scope = "staging-limit",
     .when = "$within_cap=no option.max_staged_bytes<1000000",
     .set = "stop_reasons+=capacity"},
    {.scope = "clock-skew",
     .condition = "clocks differ by no more than clock_skew_allowance",
     .when = "has=clock_skew_allowance $plan!=absorb engine.clock_jump=0",
     .set = "engine.clock_offset=0|1s..150s|150s",
     .without = "engine.clock_offset=10m..2h"},
    {.scope = "recovery-window",
     .condition = "a task that is not created within name_retention stops the job "
                  "(expired_envelope_policy=fail)",
     .when = "has=name_retention",
     .set = "option.expired_envelope_policy=fail stop_reasons+=expired",
     .without = "option.expired_envelope_policy=assume_committed|drop|create_anyway"},
    {.when = "has=name_retention $plan=recover",
     .set = "engine.downtimes+=short*2|before_window|after_window,after_release"},

    /* What the protocol cannot honour must be refused before the first task. */
    {.when = "has=name_retention", .set = "$unfit=no*60|barriers|policy|queue*2"},
    {.when = "$unfit=barriers", .set = "engine.barriers=at_least_once"},
    {.when = "$unfit=policy", .set = "policy=drop"},
    {.when = "$unfit=queue",
     .set = "option.verify_queue_retention=true option.name_retention==2h "
            "model.tombstone_ttl=-|1h|7199s"},
    {.when = "has=name_retention engine.barriers=at_least_once", .set = "oracles+=refused"},
    {.when = "has=name_retention policy!=fail", .set = "oracles+=refused"},
    {.scope = "short-retention",
     .condition = "with verify_queue_retention, a queue that forgets names too soon stops the job",
     .when = "option.verify_queue_retention=true model.tombstone_ttl<@option.name_retention",
     .set = "stop_reasons+=config oracles+=refused"},
    {.scope = "short-deadlines",
     .condition = "request_timeout is at most 30 s, beyond which Cloud Tasks rejects a call",
     .when = "origin=built-in",
     .without = "option.request_timeout=31s..2m profile=observed"},
    {.scope = "short-deadlines",
     .when = "origin=built-in option.request_timeout>30s",
     .set = "option.request_timeout=30s"},
    {.scope = "queue-kept",
     .condition = "nobody purges or recreates the queue",
     .set = "model.admin_purge=- model.admin_recreate=- model.admin_shorten_ttl=-",
     .without = "model.admin_purge=true|- model.admin_recreate=-|true"},
    {0},
};
