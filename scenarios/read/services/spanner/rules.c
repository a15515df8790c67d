/* What `check` varies for the sinks of Spanner, and the scope of their guarantees. */
#include "scenarios/read/services/rules.h"

#define DISTINCT_VALUES "workload.repeats=0/1 workload.empty=0/1 workload.equal_payloads=false"

const struct wiring_rule spanner_rules[] = {
    {.set = "option.database=@model.database model.database=@option.database "
            "model.session_lifetime=-*3|3s..60s $inserts=no "
            "option.batch_delay=-|5ms..2s $limits=no*3|yes"},
    RULE_TIMELY_SEND("batch_delay"),
    {.when = "policy=dead_letter", .set = "dead_letter_queue.type=-|pubsub"},
    {.when = "$bad=yes", .set = "workload.poison.service=-|1/6*3|1/2"},
    {.when = "$plan=absorb", .set = "absorbs+=RESOURCE_EXHAUSTED,ABORTED"},
    {.when = "$plan!=absorb", .set = "model.key_outages=-|true"},
    {.scope = "key-available",
     .condition = "with route_constraint_violations, the encryption key stays available",
     .when = "option.route_constraint_violations=true",
     .set = "model.key_outages=false"},

    /* Limits of the service just above those of the sink. */
    {.when = "$limits=yes has=max_batch_bytes has=max_batch_cells workload.file=''",
     .set =
         "option.max_batch_bytes==2000 model.max_request_bytes=2200 option.max_batch_cells==20|200 "
         "model.max_commit_cells=@option.max_batch_cells option.max_batch_mutations==-"},
    /* A record that is larger than a batch is sent alone. */
    {.when = "$limits=no origin=built-in has=max_batch_bytes has!=ledger_table",
     .set = "option.max_batch_bytes=@option.max_batch_bytes*7|1..100"},

    /* Mutations of several rows. One of them must still fit a commit. */
    {.set = "model.extra_rows=-*2|1|2..4"},
    {.when = "model.extra_rows>1 $limits=yes", .set = "model.extra_rows=1"},

    /* Operations. */
    {.when = "has=operation", .set = "model.rows_exist=-|true"},
    {.when = "option.operation=update", .set = "model.rows_exist=true"},
    {.when = "option.operation=update $plan!=absorb", .set = "model.other_writer=-|deletes_rows"},
    {.scope = "rows-present",
     .condition = "an update of a missing row stops the job",
     .when = "option.operation=update model.other_writer=deletes_rows",
     .set = "stop_reasons+=service"},
    {.scope = "rows-present",
     .when = "option.operation=update model.rows_exist=false",
     .set = "stop_reasons+=service"},
    {.when = "option.operation=insert", .set = "$inserts=yes"},
    {.when = "has=primary_key", .set = "policy=fail option.primary_key=-*5|false"},
    {.when = "option.primary_key=false", .set = "$inserts=yes"},
    {.scope = "repeated-inserts",
     .condition =
         "a repeated insert goes to the failure policy as ALREADY_EXISTS, though its row is stored",
     .when = "$inserts=yes has!=ledger_table",
     .set = "oracles-=accounting stop_reasons+=policy"},
    {.scope = "new-rows",
     .condition = "inserts get one record for each row, and the row does not exist",
     .when = "$inserts=yes has!=ledger_table",
     .set = "workload.keys=unique|none workload.changes=inserts "
            "model.rows_exist=false " DISTINCT_VALUES},
    /* Without a doubtful outcome, no insert may be repeated. */
    {.when = "$inserts=yes $plan=absorb",
     .set = "faults.kinds=order,service,refused oracles+=accounting"},
    {.when = "$inserts=yes $bad=no", .set = "oracles+=end-to-end"},
    {.scope = "upsert-changelog",
     .condition = "the changelog has no UPDATE_BEFORE records",
     .when = "option.primary_key=true workload.changes=retractions",
     .set = "workload.changes=upserts"},
    {.when = "has=per_key_ordering workload.keys=shared $inserts=no", .set = "$ordered=no|yes"},
    {.when = "option.per_key_ordering=true", .set = "$ordered=yes"},
    {.when = "$ordered=yes", .set = "oracles+=order-per-key " DISTINCT_VALUES},
    {.scope = "order-per-attempt",
     .condition = "order is kept only with per_key_ordering, within one subtask and attempt",
     .when = "$ordered=yes option.per_key_ordering=false",
     .set = "oracles-=order-per-key"},

    /* Transactions. */
    {.when = "has=ledger_table",
     .set = "sink.extractor=-*2|true option.outbox_table=-*3|sink_outbox absorbs+=UNKNOWN "
            "model.ledger_table=@option.ledger_table"},
    {.when = "has=outbox_table option.outbox_table!=''",
     .set = "model.outbox_table=@option.outbox_table oracles+=secondary-complete"},
    {.scope = "atomic-outbox",
     .condition = "the outbox gets every record only if it is written in the data's transaction",
     .when = "has=second_transaction option.second_transaction=outbox option.outbox_table!=''",
     .set = "oracles-=secondary-complete"},
    {.scope = "unique-ids",
     .condition = "an id extractor gives each record an id of its own",
     .when = "has=ledger_table sink.extractor=true",
     .set = "workload.keys=unique workload.repeats=0/1"},
    {.scope = "ledger-retention",
     .condition = "a ledger row is kept until its record can no longer be replayed",
     .when = "has=ledger_table guarantee=effectively-once",
     .set = "model.ledger_retention=0",
     .without = "model.ledger_retention=1s..10s"},
    {.scope = "isolated-rejections",
     .condition = "reject_whole_batch is off if records can be rejected",
     .when = "has=reject_whole_batch $bad=yes",
     .set = "option.reject_whole_batch=false",
     .without = "option.reject_whole_batch=true"},
    {.scope = "rerun-after-idle",
     .condition = "with commit_at_barrier, a transaction that was aborted for idling is run again",
     .when = "option.commit_at_barrier=true",
     .set = "option.retry_max_attempts=-"},
    {0},
};
