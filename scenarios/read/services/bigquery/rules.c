/* What `check` varies for the sinks of BigQuery, and the scope of their guarantees. The hazards that
 * the scope conditions avoid are shown in scenarios/regress/README.md. */
#include "scenarios/read/services/rules.h"

const struct wiring_rule bigquery_rules[] = {
    /* Tables and their columns. */
    {.set = "oracles+=scope model.table=@option.table sink.destination=-|by_split "
            "model.table_exists=-*2|false model.column_default=-*3|stream "
            "model.owner=-*3|adds_column option.create_disposition=-*7|create_never"},
    {.when = "calls!=storage $rescaling=yes",
     .set = "sink.destination=-*5|by_split option.create_disposition=-"},
    {.when = "sink.destination=by_split",
     .set = "model.table=@option.table{2}*4|@option.table{4}*2|@option.table{16} "
            "workload.splits=2..6*6|16"},
    {.when = "sink.destination=by_split option.table=projects/p/datasets/d/tables/t",
     .set = "model.table=@model.table*3|'projects/p/datasets/d/tables/t "
            "projects/q/datasets/d/tables/t projects/p/datasets/e/tables/t'"},
    /* With hardly any retries, one of 150 new tables would fail every attempt and fill the tape. */
    {.when = "sink.destination=by_split workload.records>150 option.recovery_max_attempts!=1|2|3",
     .set = "$wide=no|yes"},
    {.when = "$wide=yes",
     .set = "model.table=@option.table{150} workload.splits=150 workload.split_skew=-"},
    /* The owner's change must not cost a restart, whichever request it races with. */
    {.when = "model.owner=adds_column",
     .set = "faults.kinds+=resource model.owner_before=-*3|insert_table"},
    {.scope = "missing-table",
     .condition = "with create_never, a missing table stops the job",
     .when = "option.create_disposition=create_never model.table_exists=false",
     .set = "stop_reasons+=service,config,exhausted"},
    {.scope = "table-ready",
     .condition = "with create_never, nobody creates the table just before it is written",
     .when = "option.create_disposition=create_never model.table_exists=false",
     .set = "model.owner=rests"},
    {.when = "option.allow_new_fields=true", .set = "workload.grows_at=-|1..6*2"},
    {.when = "option.allow_new_fields=false calls!=storage", .set = "workload.grows_at=-*9|1..6"},
    {.scope = "fixed-schema",
     .condition = "without allow_new_fields, a row with a new field stops the job",
     .when = "option.allow_new_fields=false workload.grows_at>0",
     .set = "stop_reasons+=service,exhausted,config"},
    {.when = "workload.grows_at>0", .set = "workload.grows_by=-*2|json|datetime|list"},
    {.when = "workload.grows_at>0 model.table_exists=true calls!=storage",
     .set = "workload.grows_by=@workload.grows_by*4|required"},
    {.when = "$bad=yes", .set = "workload.poison.service=-|1/7*2|1/3|2/3"},
    {.when = "$bad=yes sink.destination=by_split", .set = "workload.poison.unroutable=-*2|1/5"},

    /* The Storage Write API. */
    {.when = "calls!=storage",
     .set = "option.max_append_bytes=-|1*2|40..600*4 option.max_row_bytes=- model.mishaps=-|true "
            "option.retry_max_attempts=-|1..2*2 "
            "option.response_timeout=-*2|10s|@option.response_timeout "
            "option.max_retry_duration=-*2|1s..10s|@option.max_retry_duration "
            "option.max_in_flight_bytes=-*2|1..600 "
            "option.min_connections=1|2 option.max_connections=-|@option.min_connections|3"},
    /* With one row per append, a crash can leave an uncommitted tail of any length. */
    {.when = "calls!=storage $rescaling=yes",
     .set = "option.max_append_bytes=1*7|@option.max_append_bytes "
            "option.destination_idle_timeout=-*3|@option.destination_idle_timeout"},
    RULE_TIMELY_SEND("flush_interval"),
    /* Transient errors of appends that also have rejected rows. */
    {.when = "model.mishaps=true workload.poison.service>0 $plan!=absorb",
     .set = "$refusals=no|yes"},
    {.when = "$refusals=yes",
     .set = "faults.kinds=order,service,refused faults.cap_total=12 option.retry_max_attempts=1..2 "
            "option.max_append_bytes=100..600 engine.burst=2..12 profile=observed"},
    {.when = "$redeploy=yes", .set = "next.max_append_bytes=@option.max_append_bytes|1..600"},
    {.when = "has=max_row_bytes $bad=yes", .set = "workload.oversize=-*3|1/5"},
    {.when = "workload.oversize>0 workload.file=''", .set = "option.max_row_bytes=2000"},
    {.when = "option.max_row_bytes=2000 option.max_append_bytes<601",
     .set = "model.append_bytes_max=3000"},
    /* Small rows fill an append to nine tenths of the service's limit, as 9 MiB do of 10 MiB. */
    {.when = "has=max_append_bytes workload.file='' workload.records>40 $bad=no",
     .set = "$full=no*2|yes"},
    {.when = "$full=yes",
     .set = "option.max_append_bytes=2700 next.max_append_bytes=2700 workload.payload_bytes=16 "
            "workload.payload_bytes_max=- workload.keys=none workload.records=200 "
            "workload.splits=1 engine.burst=400"},
    {.when = "$full=yes option.max_append_bytes=2700 workload.payload_bytes=16 "
             "workload.payload_bytes_max<401",
     .set = "model.append_bytes_max=3000"},
    {.when = "calls!=storage",
     .set = "model.connection_idle=-*3|200ms model.stream_names_descend=-|true"},
    {.when = "link.deadline_default=1h", .set = "option.response_timeout=10s"},
    {.when = "calls!=storage option.response_timeout!=10s", .set = "link.deadline_default=-"},
    {.when = "calls!=storage $plan=exhaust", .set = "model.owner=@model.owner*9|revokes"},
    {.when = "model.owner=revokes", .set = "model.owner_before=-|flush_rows"},
    {.scope = "access-revoked",
     .condition = "a job that loses access to its table stops, and may leave rows uncommitted",
     .when = "calls!=storage model.owner=revokes",
     .set = "stop_reasons+=service,exhausted,expired,config "
            "oracles-=at-least-once,exactly-once-write,effectively-once"},
    {.when = "has=recovery_max_attempts $plan=absorb",
     .set = "absorbs+=INTERNAL,ABORTED,RESOURCE_EXHAUSTED "
            "budgets.attempts=@option.recovery_max_attempts"},
    /* An append without its rejected rows is in doubt once it is lost, and the protocol restarts. */
    {.scope = "rejected-rows-restart",
     .condition = "an append that is lost after some of its rows were rejected costs a restart",
     .when = "calls!=storage has!=change_data_capture $plan=absorb workload.poison.service>0",
     .set = "absorbs-=answer_lost,applied_later,stream_cut,outage"},
    {.scope = "schema-propagation",
     .condition = "a new column reaches the Storage Write API within five minutes",
     .when = "calls!=storage",
     .set = "model.schema_propagation_max=5m model.schema_propagation=-|2m"},
    {.when = "calls!=storage guarantee=exactly-once", .set = "oracles+=handle-safe"},
    {.scope = "no-zombies",
     .condition = "a replaced attempt stops appending before its replacement starts",
     .when = "calls!=storage has!=change_data_capture",
     .set = "engine.zombies=false",
     .without =
         "engine.zombies=true engine.zombie_input=true engine.rescale_to=- engine.sources=2..3 "
         "engine.subtasks=1|2 engine.routing=round_robin workload.splits=2..4 "
         "workload.records=12..40 option.max_append_bytes=1 "
         "faults.kinds=order,latency,zombie faults.caps.zombie=2 oracles-=no-needless-restart",
     .hazard = "R7: a replaced writer appends at its replacement's offset"},
    {.scope = "known-behaviour",
     .when = "calls!=storage has!=change_data_capture",
     .hazard = "R9, R10, R19: rows are validated before offsets, a flush stops short or returns "
               "the current offset, or the newer of two connections is ended"},
    {.scope = "latest-state",
     .when = "guarantee=exactly-once",
     .hazard =
         "R1, R2: a restart without state loses rows, and an older checkpoint writes them again"},
    {.scope = "stable-serializer",
     .when = "calls!=storage has!=change_data_capture",
     .hazard = "R6: offsets shift when a replayed record is dropped"},
    {.scope = "savepoint-resumed",
     .when = "calls=storage",
     .hazard = "R17: the checkpoint before the savepoint loads its rows again"},
    {.scope = "checkpointing",
     .when = "has=change_data_capture",
     .hazard = "R5: buffered rows die with their task"},
    {.scope = "stream-ttl",
     .condition = "the job recovers before its write streams expire",
     .when = "calls!=storage guarantee=exactly-once",
     .hazard = "R3: unflushed rows are lost with their stream"},
    /* Beyond that the job may stop, but it must not lose rows silently. After a stop with a savepoint
     * nothing is pending, so it must go on with new streams. */
    {.when = "calls!=storage guarantee=exactly-once $plan=recover",
     .set = "$expires=no*8|pending|idle"},
    {.when = "$expires=pending", .set = "engine.downtimes+=after_release"},
    {.scope = "stream-ttl", .when = "$expires=pending", .set = "stop_reasons+=expired,service"},
    {.when = "$expires=idle",
     .set = "engine.savepoint.at=middle engine.savepoint.kind=stop "
            "engine.savepoint.always_resumed=true engine.savepoint.downtime=after_release"},
    {.scope = "stream-ttl", .when = "$expires=idle", .set = "stop_reasons+=expired"},

    /* Change data capture. */
    {.set = "option.change_data_capture=-*2|true option.max_staleness=- option.table_contract=- "
            "option.change_sequence=-"},
    {.when = "workload.schema!='' workload.key=''", .set = "option.change_data_capture=false"},
    {.when = "option.change_data_capture=true",
     .set = "oracles+=latest-per-key model.primary_key=true option.primary_key=id "
            "option.table_contract=-|reconcile*2 option.max_staleness=-|10m "
            "model.max_staleness=@option.max_staleness model.contract_label=flink_gcp_cdc "
            "workload.key_count=1..6"},
    {.when = "option.change_data_capture=true",
     .set = "workload.changes=upserts*2|updates|retractions"},
    {.scope = "update-before",
     .condition = "with change_data_capture, an UPDATE_BEFORE record goes to the failure policy",
     .when = "option.change_data_capture=true workload.changes=retractions",
     .set = "oracles-=accounting,dead-letter-complete stop_reasons+=serializer,policy"},
    {.when = "option.change_data_capture=true workload.schema!=''",
     .set = "option.primary_key=@workload.key model.key_columns=@workload.key"},
    /* A deletion or a superseded change leaves no row, so only the final state is judged. */
    {.scope = "final-state",
     .condition = "with change_data_capture, only the final state of each key is judged",
     .when = "option.change_data_capture=true",
     .set = "oracles-=checkpoint-durable,at-least-once,value-intact,no-silent-loss"},
    {.when = "option.table_contract=reconcile option.max_staleness>0",
     .set = "model.max_staleness=-|10m|20m"},
    {.when = "option.max_staleness>0 $plan!=absorb",
     .set = "$contract=free*2|raced*2|claimed|differs"},
    {.when = "$contract=raced", .set = "model.others_changes=2"},
    {.when = "$contract=claimed",
     .set = "model.contract_label_value=pending_00112233445566778899aabbccddeeff"},
    {.when = "$contract=differs", .set = "model.max_staleness=20m model.primary_key=true|false"},
    {.scope = "table-contract",
     .condition =
         "a table whose key or max_staleness somebody else has set otherwise stops the job",
     .when = "has=table_contract $contract=raced|claimed|differs",
     .set = "stop_reasons+=config"},
    {.scope = "reconcile-rate",
     .condition = "reconciling a table and adding its columns stay within the table update rate",
     .when = "option.table_contract=reconcile workload.grows_at>0 $plan=absorb",
     .set = "model.metadata_window=1ms"},
    {.scope = "ordered-changes",
     .condition = "with change_data_capture, the changes of a key come from one split and carry "
                  "sequence numbers",
     .when = "option.change_data_capture=true",
     .set = "option.change_sequence=position workload.splits=1 workload.keys=shared*7|unique",
     .without = "option.change_sequence=none|position workload.keys=shared",
     .hazard = "R14: a retry reorders changes, and the older one wins"},

    /* Load jobs. */
    {.when = "calls=storage",
     .set = "option.staging_path=gs://staging/s model.storage.bucket=@option.staging_path[2]  "
            "option.min_checkpoint_interval=100ms "
            "option.max_staging_file_bytes=-|1..400*2 option.max_bytes_per_load=- "
            "option.max_loads_per_commit=- option.max_copies_per_commit=- "
            "option.max_files_per_load=-|1..3 option.max_tables_per_copy=-|2..3 "
            "option.upload_chunk_bytes=-*2|64..300 model.storage.chunk_bytes=64 "
            "option.write_disposition=- model.job_time=400ms model.job_time_long=5s "
            "model.job_time_max=30s model.location=-|asia-east1 option.location=-|@model.location "
            "option.temp_dataset=-*2|projects/p/datasets/scratch "
            "model.dataset=@option.temp_dataset option.poll_max_backoff=-"},
    {.when = "calls=storage",
     .set = "model.storage.other_job=-|@option.staging_path oracles+=other-jobs-unharmed"},
    {.when = "has=location option.location!=''", .set = "model.location=@option.location"},
    {.when = "$redeploy=yes",
     .set = "next.staging_format=avro|parquet "
            "next.staging_path=@option.staging_path|@option.staging_path{1}"},
    /* Parquet has no JSON, so such a column changes the staging format and the commit's plan. */
    {.when = "option.staging_format=parquet workload.schema=''", .set = "$json=no|yes"},
    {.when = "$json=yes", .set = "option.allow_new_fields=true"},
    {.when = "$json=yes option.allow_new_fields=true",
     .set = "workload.grows_at=1..6 workload.grows_by=json"},

    {.when = "calls=storage $plan=absorb",
     .set = "budgets.attempts=1000 model.jobs_fail=false faults.kinds-=latency"},
    {.scope = "restart-on-error",
     .condition = "a failed upload or job costs a restart",
     .when = "calls=storage $plan=absorb",
     .set = "absorbs=-"},
    {.scope = "replanned-jobs",
     .condition = "a job that was never submitted may be planned again when its table has changed",
     .when = "calls=storage model.owner!=rests",
     .set = "oracles-=identity-stable"},
    {.scope = "table-update-rate",
     .condition = "commits are far enough apart for the limit of five table updates in ten seconds",
     .when = "calls=storage",
     .set = "model.metadata_window=100ms"},
    {.when = "calls=storage", .set = "option.call_max_attempts=-|1..3"},
    {.when = "calls=storage workload.schema=''", .set = "model.cluster_by=-*2|id"},
    {.when = "calls=storage $plan=absorb sink.destination=fixed workload.grows_at=0 "
             "engine.barriers=exactly_once engine.checkpoint.concurrent=1",
     .set = "oracles+=atomic-visibility faults.kinds=order,service,reading,resource"},
    {.when = "calls=storage $plan=exhaust",
     .set = "option.max_loads_per_commit=-*15|1..3 option.max_copies_per_commit=-*15|1"},
    {.scope = "jobs-per-commit",
     .condition = "a commit that needs more jobs than max_loads_per_commit or "
                  "max_copies_per_commit stops the job",
     .when = "option.max_loads_per_commit<1000",
     .set = "stop_reasons+=state"},
    {.scope = "jobs-per-commit",
     .when = "option.max_copies_per_commit<1000",
     .set = "stop_reasons+=state"},
    {.scope = "staging-kept",
     .condition = "staged files and job ids outlive a recovery",
     .when = "calls=storage",
     .set = "model.job_retention=- model.job_id_reuse=-",
     .hazard = "R4: a load job that BigQuery has forgotten is run again"},
    {.when = "calls=storage $plan=recover", .set = "$expires=no*6|files|tables"},
    {.when = "$expires=files",
     .set = "model.storage.object_lifetime=1h engine.downtimes+=after_window"},
    {.when = "$expires=tables",
     .set = "option.temp_dataset=projects/p/datasets/scratch model.dataset=@option.temp_dataset "
            "model.dataset_table_lifetime=10m model.storage.object_lifetime=30d "
            "engine.downtimes+=before_window option.max_files_per_load=1..2 "
            "option.max_staging_file_bytes=1..400"},
    {.scope = "staging-kept",
     .when = "$expires=files|tables",
     .set = "stop_reasons+=service,exhausted"},
    /* A file can also expire while its load job runs, which the sink reports by that name. */
    {.scope = "staging-kept", .when = "$expires=files", .set = "stop_reasons+=expired"},
    /* The staged files outlive these restarts, so the job must recover from expired tables. */
    {.when = "$expires=tables workload.records<41",
     .set = "faults.kinds=order,crash engine.downtimes=short engine.restart.delay=1h"},
    {.scope = "expired-tables",
     .condition = "each temporary table that has expired may cost a restart",
     .when = "$expires=tables workload.records<41",
     .set = "budgets.restarts_after_heal=64"},

    /* A job in which these protocols cannot keep their guarantee must be refused. */
    {.when = "guarantee=exactly-once has=allow_field_relaxation",
     .set = "$unfit=no*60|barriers|finish"},
    {.when = "$unfit=barriers", .set = "engine.barriers=at_least_once"},
    {.when = "$unfit=finish", .set = "engine.checkpoint.after_finish=false engine.bounded=true"},

    /* A job that is stopped and deployed again under its old id, with or without its state. */
    {.when = "$plan!=absorb", .set = "engine.fixed_job_id=-|true*2 engine.repeats_numbers=true"},
    {.when = "$plan=recover calls=storage", .set = "$stopped=no*4|yes"},
    {.when = "$stopped=yes",
     .set = "engine.savepoint.at=first|middle engine.savepoint.kind=stop "
            "engine.savepoint.always_resumed=true"},
    {.when = "calls=storage engine.savepoint.kind=stop",
     .set = "engine.savepoint.discarded=-|true*2"},

    /* Batch mode. */
    {.when = "guarantee=exactly-once", .set = "engine.runtime=-*5|batch"},
    {.when = "engine.runtime=batch",
     .set = "engine.checkpoint.enabled==false engine.bounded==true engine.savepoint.at==- "
            "engine.rescale_to==- engine.barriers=- $redeploy=no "
            "option.write_disposition=-|write_truncate|write_truncate_data|write_empty"},
    {.when = "engine.runtime=batch calls=storage", .set = "model.table_rows=-|2"},
    {.scope = "write-empty",
     .condition = "with write_empty, a table that has rows stops the job",
     .when = "option.write_disposition=write_empty model.table_rows>0",
     .set = "stop_reasons+=service,exhausted"},
    {.when = "$unfit=barriers engine.barriers=at_least_once", .set = "oracles+=refused"},
    {.when = "$unfit=finish engine.checkpoint.after_finish=false engine.runtime=streaming "
             "engine.bounded=true",
     .set = "oracles+=refused"},
    /* Temporary tables from before and after the change meet in a copy, which fails once. */
    {.scope = "column-during-commit",
     .condition =
         "a column added during a commit through temporary tables may cost one more restart",
     .when =
         "option.max_files_per_load<10000 model.owner=adds_column budgets.restarts_after_heal<2",
     .set = "budgets.restarts_after_heal=2"},
    {.scope = "table-kept",
     .condition = "nobody deletes or recreates a table",
     .without = "model.owner=recreates faults.kinds+=resource",
     .hazard = "R18: rows are acknowledged by a deleted table"},
    {0},
};
