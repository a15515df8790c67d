/* BigQuery as the destination of a hosted sink. */
#include "scenarios/read/contracts/service.h"
#include "scenarios/read/services/bigquery/samples.h"
#include "scenarios/read/tables/schema_file.h"
#include "sinks/port/storage.h"

#include <stdlib.h>

static const struct wiring_rule rules[] = {
    {.set = "model.mishaps=-*3|true model.stream_names_descend=-|true"},
    /* The runs below move the dataset, but a sink for US is right without the header (BQW-27). */
    {.scope = "routing-header",
     .condition = "the dataset is in US, or AppendRows has the header x-goog-request-params",
     .when = "model.location=US",
     .set = "model.needs_routing_header=false",
     .without = "model.needs_routing_header=true"},
    {.set = "model.streaming_buffer=-*2|90m|5s"},
    /* Outside US and EU, a job is found only with its location. */
    {.set = "$regional=no|yes"},
    {.when = "$regional=yes model.location=US", .set = "model.location_as_named=true"},
    {.when = "$regional=yes", .set = "model.location=asia-east1"},
    /* A sink may spend hundreds of calls on the longest delay, so few runs allow it. */
    {.set = "model.schemas_known_at_heal=true model.schema_propagation_max=2m*15|-"},
    {.when = "$errors=own", .set = "faults.error_code=NOT_FOUND|FAILED_PRECONDITION|ABORTED"},
    /* To a sink that keeps track of streams or jobs, other methods would say how far it has come. */
    {.when = "$errors=own", .set = "faults.error_methods='CreateWriteStream InsertAll'"},
    {.when = "$errors=own committer=none guarantee=at-least-once", .set = "faults.error_methods=-"},
    /* Over REST it is 409, which says that a table or job exists. */
    {.when = "$errors=own faults.error_code=ABORTED",
     .set = "faults.error_methods='AppendRows CreateWriteStream GetWriteStream FlushRows "
            "FinalizeWriteStream BatchCommitWriteStreams'"},
    /* The documentation leaves both open. The refusal of a finalized stream was measured (BQW-33), and so
     * was a flush at the cursor. The response to a flush below it is assumed (BQW-31). */
    {.scope = "known-behaviour",
     .set = "model.flush_finalized=invalid_argument model.reflush=ok_at_cursor",
     .without = "model.flush_finalized=- model.reflush=-"},
    {.scope = "no-zombies",
     .condition = "a replaced attempt stops appending before its replacement starts",
     .when = "guarantee!=at-least-once",
     .set = "engine.zombies=false",
     .without = "engine.zombies=true faults.kinds=order,latency,zombie|@faults.kinds "
                "engine.subtasks=-*2|2",
     .hazard = "R7: a replaced writer appends at its replacement's offset"},
    {.scope = "stream-ttl",
     .condition = "the job recovers before its write streams expire",
     .when = "guarantee!=at-least-once",
     .set = "engine.downtimes-=after_release",
     .without = "engine.downtimes+=after_release",
     .hazard = "R3: unflushed rows are lost with their stream"},
    /* Sinks that load files name their jobs after Flink's job id and checkpoint numbers. */
    {.when = "committer=global $plan=recover", .set = "engine.fixed_job_id=-|true*2"},
    /* Any failure during the stop brings the state back, so most runs without it have none. */
    {.scope = "state-kept",
     .condition = "a job that was stopped with a savepoint is not started again without its state",
     .when = "committer=global $plan=recover engine.runtime=streaming",
     .set = "engine.savepoint.discarded=-",
     .without = "engine.savepoint.at=first|middle engine.savepoint.kind=stop "
                "engine.savepoint.always_resumed=true engine.savepoint.discarded=true "
                "faults.kinds=order,latency,restore*3|@faults.kinds"},
    {.scope = "table-kept", .condition = "nobody else changes or deletes the table"},
    {0},
};

static enum err prepare(struct reader *reader, struct hosted_model *model)
{
    hosted_model_set(model, "table", model->destinations);
    if (model->changelog_key.size > 0) {
        hosted_model_option(model, "primary_key")->number = 1;
        hosted_model_set(model, "key_columns", model->changelog_key);
    }
    /* Any other table is the sink's own, as one that it loads and then copies. */
    hosted_model_option(model, "new_tables_read")->number = 0;
    model->release_max = hosted_model_option(model, "buffered_ttl")->number;
    if (model->input_or_null != NULL) {
        return ERR_OK; /* of --schema */
    }
    struct reader own = *reader;
    const struct bigquery_table_schema *schema = NULL;
    json_t *root = NULL;
    own.name = "the table's schema";
    enum err err = reader_parse(&own, model->schema, &root);
    err = err == ERR_OK ? schema_file_convert(&own, root, &schema) : err;
    json_decref(root);
    model->input_or_null = schema;
    return err;
}

static const char *infer_schema(struct text_pool *pool,
                                const char *const *destinations,
                                const struct hosted_column *columns,
                                uint32_t count)
{
    static const char *const types[COLUMN_KIND_COUNT] = {
        "STRING", "BOOLEAN", "INTEGER", "FLOAT", "STRING", "JSON"};
    (void)destinations;
    json_t *fields = json_array();
    for (uint32_t i = 0; i < count; i++) {
        (void)json_array_append_new(
            fields,
            json_pack("{s:s,s:s}", "name", columns[i].name, "type", types[columns[i].kind]));
    }
    char *dump = json_dumps(fields, JSON_COMPACT);
    const char *schema = text_copy(pool, bytes_of_text(dump != NULL ? dump : ""));
    free(dump);
    json_decref(fields);
    return schema;
}

const struct hosted_service hosted_bigquery = {
    .staging_or_null = &storage_service,
    .destination_form = "projects/PROJECT/datasets/DATASET/tables/TABLE",
    .rules = rules,
    .rejects_rows = true,
    .has_rows_by_key = true,
    .missing_or_null = "model.table_exists=false model.location=-|asia-east1 "
                       "model.location_as_named=- model.creations_limited=-|true",
    .altered_or_null = "model.column_default=other",
    .prepare = prepare,
    .sample_or_null = bigquery_sample_row,
    .infer_schema = infer_schema,
};
