/* What `check` varies for the sinks of Bigtable, and the scope of their guarantees. */
#include "scenarios/read/services/rules.h"

#define TABLE        "projects/p/instances/i/tables/t"
#define INSERT_ONLY  "aggregate|insert_if_absent|conditional|append|increment"
#define OWN_STAGED   "sink.type=bigtable-exactly-once"
#define STABLE_TIMES "option.timestamp=record model.record_timestamps=distinct|micros"

const struct wiring_rule bigtable_rules[] = {
    {.set = "option.table=" TABLE
            " option.app_profile=single option.marker_family=marker model.tables=@option.table "
            "model.marker_family=@option.marker_family "
            "sink.destination=-*2|by_split model.existing_rows=-|other_columns "
            "model.max_versions=-*3|1 model.max_age=-*2|300d model.replication_lag=-*3|1m "
            "model.record_timestamps=-*4|equal oracles+=scope"},
    {.when = "sink.destination=by_split",
     .set = "model.tables=@option.table{2}*3|@option.table{12} workload.splits=2..12"},
    {.when = "sink.destination=by_split option.table=" TABLE,
     .set = "model.tables=@model.tables*2|'" TABLE
            " projects/p/instances/j/tables/t projects/q/instances/i/tables/t'"},
    {.when = "$redeploy=yes", .set = "next.app_profile=@option.app_profile|@option.app_profile{1}"},
    {.when = "has=timestamp", .set = "model.record_timestamps=-*4|equal|some|none"},
    {.when = "option.truncate_timestamps=true", .set = "model.record_timestamps=-|micros|some"},
    {.when = "option.write_mode=aggregate",
     .set = "model.record_aggregator=-*3|min|max|hll model.record_shape=-*3|merge"},
    {.when = "$bad=yes",
     .set = "workload.poison.service=-|1/6*2|1/2 workload.poison.unroutable=-*5|1/7"},
    {.scope = "change-kinds",
     .condition =
         "no record is an UPDATE_BEFORE; only upsert and keep-latest get updates and deletes",
     .when = "workload.changes=retractions",
     .set = "workload.changes=upserts"},
    {.scope = "change-kinds",
     .when = "option.write_mode=" INSERT_ONLY,
     .set = "workload.changes=inserts"},

    /* What a write mode promises beyond the sink's guarantee. */
    {.when = "option.write_mode=keep_latest", .set = "oracles+=effectively-once"},
    {.when = "option.write_mode=upsert " STABLE_TIMES, .set = "oracles+=effectively-once"},
    {.when = "model.record_aggregator=min|max|hll " STABLE_TIMES,
     .set = "oracles+=effectively-once"},
    /* Equal records look like versions of one, and a collected one like a duplicate when it returns. */
    {.when = "model.max_versions=1 has=batch_element_count " STABLE_TIMES,
     .set = "workload.repeats=- workload.equal_payloads=- workload.empty=-"},
    {.when = "option.write_mode=upsert workload.changes!=upserts " STABLE_TIMES,
     .set = "oracles+=latest-per-key"},
    {.when = "option.write_mode=upsert|keep_latest workload.keys!=shared " STABLE_TIMES,
     .set = "workload.repeats=- oracles+=no-overwrite"},
    {.when = "option.ordering_mode=per_key",
     .set = "workload.repeats=- workload.equal_payloads=- workload.empty=- oracles+=order-per-key"},
    {.scope = "one-record-per-row",
     .condition = "insert-if-absent gets one record for each row, and the row is empty",
     .when = "option.write_mode=insert_if_absent",
     .set = "workload.keys=unique|none workload.repeats=0/1 model.existing_rows=none "
            "oracles+=effectively-once,no-overwrite"},

    /* Sinks that batch and retry. Only the adversary omits a status, which clients guard against. */
    {.when = "has=batch_element_count", .set = "profile=-|observed*2|adversary"},
    {.when = "has=max_in_flight_bytes",
     .set = "option.max_in_flight_bytes=-*5|1..300 option.batch_delay=-*3|0"},
    RULE_TIMELY_SEND("batch_delay"),
    {.when = "$plan=absorb has=retry_max_attempts", .set = "option.retry_total_timeout==1d"},
    {.when = "option.create_disposition=if_needed",
     .set = "model.table_state=-|missing|incomplete"},
    {.when = "has=max_consecutive_rejections",
     .set = "option.max_consecutive_rejections=0*7|1..9 next.max_consecutive_rejections=0"},
    {.scope = "rejection-limit",
     .condition = "more rejected records in a row than max_consecutive_rejections stop the job",
     .when = "option.max_consecutive_rejections>0 workload.poison.service>0",
     .set = "stop_reasons+=rejected"},

    /* Sinks that send each request once. */
    {.scope = "restart-on-error",
     .condition = "any failed request costs a restart",
     .when = "has!=retry_max_attempts",
     .set = "absorbs=notice_lost budgets.attempts=1 budgets.restarts_after_heal=12",
     .without = "budgets.attempts=2"},
    {.when = "has!=retry_max_attempts faults.outage_calls>12", .set = "faults.outage_calls=12"},
    {.when = "has=operator_timeout", .set = "policy=fail option.operator_timeout=-|2s..10s"},
    {.scope = "empty-branch",
     .condition =
         "with empty_branch_policy=fail, a condition that selects no mutation stops the job",
     .when = "option.empty_branch_policy=fail",
     .set = "stop_reasons+=service"},

    /* Sinks that write markers. */
    {.scope = "stable-ids",
     .condition = "each record has an event ID of its own that a replay does not change",
     .when = "has=event_id",
     .set = "option.event_id=position|extractor",
     .without = "option.event_id=random|extractor sink.extractor=true"},
    {.scope = "stable-ids",
     .when = "option.event_id=extractor",
     .set = "sink.extractor=true workload.keys=unique workload.repeats=0/1"},
    {.scope = "markers-kept",
     .condition = "markers are in the row that they guard, nobody deletes them, and the app "
                  "profile stays on one cluster",
     .when = "guarantee!=at-least-once",
     .set = "model.interference=- option.marker_table=-",
     .without = "model.interference=deletes_markers|deletes_row|repoints_profile"},
    {.when = "has=max_staged_entries",
     .set =
         "policy=fail option.max_staged_entries=-*7|1..20 option.max_staged_bytes=-*7|1000..8000"},
    {.scope = "staging-limit",
     .condition =
         "more than max_staged_entries or max_staged_bytes between two commits stops the job",
     .when = "option.max_staged_entries<@workload.records",
     .set = "stop_reasons+=capacity"},
    {.scope = "staging-limit",
     .when = "option.max_staged_bytes<1000000",
     .set = "stop_reasons+=capacity"},

    /* A committable names its own marker, so a later deployment may use another family. */
    {.when = OWN_STAGED " $redeploy=yes option.marker_family=marker",
     .set = "$new_family=no|yes*3"},
    {.when = "$new_family=yes",
     .set = "model.marker_family='marker marker2' next.marker_family=marker2"},

    /* Unusable tables and mutations, which these sinks promise to refuse by name. */

    {.when = OWN_STAGED, .set = "$unusable=no*15|gc|routing|families|mutations"},
    {.when = "sink.type=bigtable-bulk option.create_disposition=if_needed",
     .set = "$unusable=no*15|undeclared"},
    {.when = "sink.type=bigtable-single-row|bigtable-async", .set = "$unusable=no*31|empty"},
    {.when = "$unusable=gc", .set = "model.marker_max_age=1s model.gc_delay=1ms"},
    {.when = "$unusable=routing", .set = "model.routing=multi_cluster|not_transactional"},
    {.when = "$unusable=families", .set = "model.table_state=incomplete"},
    {.when = "$unusable=undeclared", .set = "model.record_shape=undeclared_family"},
    {.scope = "unusable-table",
     .condition = "a table or app profile that cannot support the sink's writes stops the job",
     .when = "$unusable=gc|routing|families|undeclared",
     .set = "stop_reasons+=config"},
    {.when = "$unusable=mutations", .set = "model.record_shape=delete_row|delete_markers"},
    {.when = "$unusable=empty", .set = "model.record_shape=empty"},
    {.when = "$unusable=mutations|empty", .set = "policy==fail"},
    {.scope = "unusable-mutations",
     .condition = "a record without mutations, or one that would delete markers, stops the job",
     .when = "$unusable=mutations|empty",
     .set = "stop_reasons+=serializer"},
    {0},
};
