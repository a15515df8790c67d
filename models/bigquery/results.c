/* Queries without a destination, by which real clients read a table back (BQJ-44). The result is a
 * table that only its job refers to. Nothing about it is journalled. This file also answers the calls
 * that wait for a query job (BQD-06). */
#include "models/bigquery/select.h"
#include "models/bigquery/state.h"
#include "models/clause_probe.h"
#include "models/freedoms.h"
#include "sinks/base/digest.h"

#include <inttypes.h>

#define WAIT_DEFAULT    SECONDS(10)
#define WAIT_MAX        SECONDS(200)
#define REQUEST_ID_KEPT MINUTES(15)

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
    struct row_details *row = bigquery_take(state, sizeof(*row));
    row->json = bigquery_keep(state,
                              scratch_format(&state->scratch,
                                             "{\"%.*s\":\"%" PRIu64 "\"}",
                                             (int)name.size,
                                             (const char *)name.data,
                                             count));
    return (struct table_row){.details_or_null = row};
}

struct table *
bigquery_make_result(struct bigquery *state, struct bytes project, struct port_list columns)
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
    bigquery_set_columns(state, result, columns, 0);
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
    struct table *result = bigquery_make_result(state, select->table.project_id, columns);
    result->dataset = source->dataset;
    result->has_open_order = true;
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

static nanos shorter(nanos a, nanos b)
{
    return a < b ? a : b;
}

static nanos wait_of(uint32_t timeout_ms)
{
    return timeout_ms == 0 ? WAIT_DEFAULT : shorter(MS(timeout_ms), WAIT_MAX);
}

/* A response is made when its request arrives. So a call that waits for a running job says that it is
 * not complete, at the latest when it is, and the next call has the result. */
static nanos wait_for(const struct bigquery *state, const struct job *job, uint32_t timeout_ms)
{
    const nanos left = nanos_sub(nanos_add(job->created, job->length), world_now(state->env.world));
    CLAUSE_APPLIES("BQD-06");
    return job->state == BIGQUERY_JOB_DONE || !bigquery_follows_rows(state)
               ? 0
               : shorter(wait_of(timeout_ms),
                         left > 0 ? left : bigquery_option(state, OPTION_JOB_TIME));
}

/* False: the job has failed, and the call was answered with its error. */
static bool is_sound(struct bigquery *state,
                     const struct job *job,
                     const struct model_request *request,
                     struct model_replies *replies)
{
    if (job->state != BIGQUERY_JOB_DONE || job->reason == BIGQUERY_REASON_NONE) {
        return true;
    }
    const enum port_code code = bigquery_follows_rows(state)
                                    ? bigquery_code_of((enum bigquery_reason)job->reason)
                                    : PORT_INVALID_ARGUMENT;
    const bool has_message = job->message.size > 0;
    bigquery_refuse(state, request, code, job->reason, replies);
    bigquery_explain(
        replies, has_message ? "" : "The job failed: ", has_message ? job->message : job->id);
    return false;
}

/* The first response settles the order, since further pages must continue it. */
static void settle_order(struct bigquery *state, struct table *result)
{
    const struct contents rows = result->rows;
    const bool reverses =
        result->has_open_order && freedom_draw_order(&state->env, rows.count).is_reversed;
    result->has_open_order = false;
    for (uint32_t i = 0; reverses && i < rows.count / 2; i++) {
        const struct table_row first = rows.items[i];
        rows.items[i] = rows.items[rows.count - 1 - i];
        rows.items[rows.count - 1 - i] = first;
    }
}

static void reply_results(struct bigquery *state,
                          const struct job *job,
                          uint64_t start,
                          uint32_t count_max,
                          struct model_replies *replies)
{
    const struct bigquery_job *answer = bigquery_job_answer(state, job);
    state->query_answer = (struct bigquery_query_response){
        .job_reference = answer->job_reference,
        .dml_stats = answer->statistics == NULL ? NULL : answer->statistics->dml_stats};
    if (job->state == BIGQUERY_JOB_DONE) {
        static const struct bigquery_table_schema none = {{0}};
        struct bigquery_table_data data = {.schema = &none};
        if (job->result_or_null != NULL && job->result_or_null->exists) {
            settle_order(state, bigquery_named(state, job->result_or_null->resource)->table);
            data = bigquery_page_of(state, job->result_or_null, start, count_max);
        }
        data.rows.count = freedom_draw(&state->env, data.rows.count).count;
        state->query_answer.rows = data.rows;
        state->query_answer.schema = data.schema;
        state->query_answer.total_rows = data.total_rows;
    }
    model_reply(replies, PORT_OK, &state->query_answer);
}

/* The job of an earlier call with this request id and statement, unless it failed (BQJ-22). */
static const struct job *earlier_job(struct bigquery *state, struct bytes key)
{
    uint64_t resource = 0;
    if (!map_get(&state->request_ids, key, &resource)) {
        return NULL;
    }
    CLAUSE_APPLIES("BQJ-22");
    const struct job *job = bigquery_named(state, (uint32_t)resource)->job;
    return job->reason == BIGQUERY_REASON_NONE &&
                   world_now(state->env.world) - job->created < REQUEST_ID_KEPT
               ? job
               : NULL;
}

/* A job that ends within the wait does its work at once, and its response takes the job's time. */
static void submit_and_wait(struct bigquery *state,
                            const struct bigquery_insert_job_request *insert,
                            const struct model_request *request,
                            struct model_replies *replies)
{
    const struct bigquery_query_request *asked = request->payload;
    const struct bytes key =
        scratch_join(&state->scratch,
                     asked->request_id,
                     scratch_format(&state->scratch, " %" PRIu64, digest_bytes(asked->as_job)));
    const struct job *earlier = earlier_job(state, key);
    const struct job *job =
        earlier != NULL ? earlier : bigquery_submit_job(state, insert, request, replies);
    if (job == NULL) {
        return;
    }
    const nanos wait = wait_for(state, job, asked->timeout_ms);
    if (earlier == NULL && job->query_or_null != NULL) {
        if (asked->request_id.size > 0 &&
            map_set(&state->request_ids, key, job->resource) == ERR_OK) {
            state->digest = digest_fold(state->digest, job->resource);
        }
        if (job->length <= wait) {
            bigquery_hurry_job(state, job->resource);
        }
    }
    if (is_sound(state, job, request, replies)) {
        reply_results(state, job, 0, asked->max_results, replies);
    }
    replies->items[replies->count - 1].after = wait;
}

bool bigquery_answer_by_job(struct bigquery *state,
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
    const struct bigquery_job_configuration configuration = {
        .query = &query,
        .as_sent = bigquery_follows_rows(state) ? asked->as_job : (struct bytes){0}};
    const struct bigquery_job given = {.configuration = &configuration};
    const struct bigquery_insert_job_request insert = {.project_id = asked->project_id,
                                                       .job = &given};
    struct select select;
    if (!bigquery_follows_rows(state) &&
        !bigquery_parse_select(state, asked->project_id, &query, &select)) {
        return false;
    }
    submit_and_wait(state, &insert, request, replies);
    return true;
}

void bigquery_get_query_results(struct bigquery *state,
                                const struct model_request *request,
                                struct model_replies *replies)
{
    const struct bigquery_get_query_results_request *get = request->payload;
    const struct bigquery_get_job_request named = {get->project_id, get->job_id, get->location};
    const struct job *job = bigquery_find_job(state, &named, request, replies);
    if (job != NULL && is_sound(state, job, request, replies)) {
        reply_results(state, job, get->start_index, get->max_results, replies);
        replies->items[replies->count - 1].after = wait_for(state, job, get->timeout_ms);
    }
}
