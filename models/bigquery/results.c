/* Queries without a destination, by which real clients read a table back (BQJ-44). The result is a
 * table that only its job refers to. Nothing about it is journalled. */
#include "models/bigquery/select.h"
#include "models/bigquery/state.h"
#include "models/clause_probe.h"

#include <inttypes.h>

bool bigquery_parse_select(struct bigquery *state,
                           struct bytes project,
                           const struct bigquery_job_configuration_query *query,
                           struct select *select)
{
    const struct bigquery_dataset_reference *fallback = query->default_dataset;
    struct bigquery_table_reference *table = &select->table;
    if (!select_parse(&state->scratch, query->query, select)) {
        return false;
    }
    if (table->dataset_id.size == 0 && fallback != NULL) {
        table->dataset_id = fallback->dataset_id;
        table->project_id = fallback->project_id;
    }
    table->project_id = table->project_id.size > 0 ? table->project_id : project;
    return true;
}

/* False: the table lacks one. */
static bool pick_columns(struct bigquery *state,
                         const struct select *select,
                         struct port_list *columns,
                         struct bytes *unknown)
{
    const void **items = SCRATCH_NEW(&state->scratch, const void *, select->columns.count + 1);
    for (uint32_t i = 0; i < select->columns.count; i++) {
        const uint32_t index = bigquery_find_column(*columns, select->columns.items[i], i);
        if (index == columns->count) {
            *unknown = select->columns.items[i];
            return false;
        }
        items[i] = columns->items[index];
    }
    if (select->count_name.size > 0) {
        struct bigquery_table_field_schema *count = scratch_take(&state->scratch, sizeof(*count));
        count->name = select->count_name;
        count->type = BIGQUERY_FIELD_INTEGER;
        items[0] = count;
        *columns = (struct port_list){items, 1};
    } else if (select->columns.count > 0) {
        *columns = (struct port_list){items, select->columns.count};
    }
    return true;
}

static struct table_row count_row(struct bigquery *state, struct bytes name, uint64_t count)
{
    struct bytes *json = bigquery_take(state, sizeof(*json));
    *json = bigquery_keep(state,
                          scratch_format(&state->scratch,
                                         "{\"%.*s\":\"%" PRIu64 "\"}",
                                         (int)name.size,
                                         (const char *)name.data,
                                         count));
    return (struct table_row){.json_or_null = json};
}

static struct table *make_result(struct bigquery *state, struct bytes project)
{
    const struct bytes name =
        scratch_format(&state->scratch,
                       "projects/%.*s/datasets/_anonymous/tables/anon%" PRIu32,
                       (int)project.size,
                       (const char *)project.data,
                       ++state->result_count);
    struct table *result = bigquery_take(state, sizeof(*result));
    result->resource = world_resource(state->env.world, name);
    result->name = world_resource_name(state->env.world, result->resource);
    result->exists = true;
    result->denies_writes = true;
    bigquery_named(state, result->resource)->table = result;
    return result;
}

/* Rows are JSON by column name, so a result that has fewer columns can share them. */
const struct table *bigquery_select(struct bigquery *state,
                                    const struct select *select,
                                    const struct model_request *request,
                                    struct model_replies *replies)
{
    const struct table *source = bigquery_find_table(state, &select->table, request, replies);
    if (source == NULL) {
        return NULL;
    }
    struct port_list columns = source->columns;
    struct bytes unknown = {0};
    if (!pick_columns(state, select, &columns, &unknown)) {
        bigquery_refuse(state, request, PORT_INVALID_ARGUMENT, BIGQUERY_REASON_INVALID, replies);
        bigquery_explain(replies, "Unrecognized name: ", unknown);
        return NULL;
    }
    CLAUSE_APPLIES("BQJ-44");
    struct table *result = make_result(state, select->table.project_id);
    result->dataset = source->dataset;
    bigquery_set_columns(state, result, columns, 0);
    if (select->count_name.size > 0) {
        bigquery_contents_add(
            state, &result->rows, count_row(state, select->count_name, bigquery_row_count(source)));
    } else {
        bigquery_copy_rows(state, source, &result->rows);
    }
    if (result->rows.count > select->limit) {
        result->rows.count = (uint32_t)select->limit;
    }
    return result;
}

static void reply_results(struct bigquery *state,
                          const struct job *job,
                          uint64_t start,
                          uint32_t count_max,
                          struct model_replies *replies)
{
    state->query_answer = (struct bigquery_query_response){
        .job_reference = bigquery_job_answer(state, job)->job_reference};
    if (job->state == BIGQUERY_JOB_DONE) {
        static const struct bigquery_table_schema none = {{0}};
        struct bigquery_table_data data = {.schema = &none};
        if (job->result_or_null != NULL && job->result_or_null->exists) {
            data = bigquery_page_of(state, job->result_or_null, start, count_max);
        }
        state->query_answer.rows = data.rows;
        state->query_answer.schema = data.schema;
        state->query_answer.total_rows = data.total_rows;
    }
    model_reply(replies, PORT_OK, &state->query_answer);
}

bool bigquery_answer_select(struct bigquery *state,
                            const struct model_request *request,
                            struct model_replies *replies)
{
    const struct bigquery_query_request *asked = request->payload;
    const struct bigquery_job_configuration_query query = {
        .query = asked->query,
        .has_use_legacy_sql = asked->has_use_legacy_sql,
        .use_legacy_sql = asked->use_legacy_sql,
        .default_dataset = asked->default_dataset,
    };
    const struct bigquery_job_configuration configuration = {.query = &query};
    const struct bigquery_job given = {.configuration = &configuration};
    const struct bigquery_insert_job_request insert = {.project_id = asked->project_id,
                                                       .job = &given};
    struct select select;
    if (!bigquery_parse_select(state, asked->project_id, &query, &select)) {
        return false;
    }
    const struct job *job = bigquery_submit_job(state, &insert, request, replies);
    if (job != NULL) {
        reply_results(state, job, 0, asked->max_results, replies);
    }
    return true;
}

void bigquery_get_query_results(struct bigquery *state,
                                const struct model_request *request,
                                struct model_replies *replies)
{
    const struct bigquery_get_query_results_request *get = request->payload;
    const struct bigquery_get_job_request named = {get->project_id, get->job_id, get->location};
    const struct job *job = bigquery_find_job(state, &named, request, replies);
    if (job != NULL && job->state == BIGQUERY_JOB_DONE && job->reason != BIGQUERY_REASON_NONE) {
        bigquery_refuse(state, request, PORT_INVALID_ARGUMENT, job->reason, replies);
        bigquery_explain(replies, "The job failed: ", job->id);
    } else if (job != NULL) {
        reply_results(state, job, get->start_index, get->max_results, replies);
    }
}
