/* Turns the model's answers into responses of the REST API. */
#include "models/bigquery/job_reasons.h"
#include "models/wire/rest/bigquery.h"
#include "models/wire/rest/bigquery_json.h"
#include "models/wire/rest/http_route.h"
#include "models/wire/rest/http_upload.h"
#include "sinks/port/bigquery_columns.h"

#include <inttypes.h>
#include <stdlib.h>

#define MICROS_PER_S 1000000

enum http_status {
    HTTP_OK = 200,
    HTTP_NO_CONTENT = 204,
    HTTP_GONE = 410,
    HTTP_PRECONDITION_FAILED = 412,
};

static void put(json_t *object, const char *name, json_t *value)
{
    (void)json_object_set_new(object, name, value);
}

static json_t *count_json(uint64_t count)
{
    return json_sprintf("%" PRIu64, count);
}

/* --- rows -------------------------------------------------------------------------------------- */

static json_t *seconds_json(json_t *micros)
{
    const long long value = strtoll(json_string_value(micros), NULL, 10);
    return json_sprintf("%s%lld.%06lld",
                        value < 0 ? "-" : "",
                        llabs(value / MICROS_PER_S),
                        llabs(value % MICROS_PER_S));
}

static const char *bound_of(json_t *range, const char *name)
{
    const char *text = json_string_value(json_object_get(range, name));
    return text == NULL ? "UNBOUNDED" : text;
}

/* NOLINTBEGIN(misc-no-recursion): a table's columns nest at most 15 deep */
static json_t *row_json(struct port_list columns, json_t *row, uint64_t context);

static json_t *
cell_json(const struct bigquery_table_field_schema *column, json_t *value, uint64_t context)
{
    json_t *shown = NULL;
    if (value == NULL) {
        shown = column->mode == BIGQUERY_FIELD_REPEATED ? json_array() : json_null();
    } else if (json_is_array(value)) {
        shown = json_array();
        for (size_t i = 0; i < json_array_size(value); i++) {
            (void)json_array_append_new(shown,
                                        cell_json(column, json_array_get(value, i), context));
        }
    } else if (column->type == BIGQUERY_FIELD_RECORD) {
        shown = row_json(column->fields, value, context);
    } else if (column->type == BIGQUERY_FIELD_RANGE) {
        shown = json_sprintf("[%s, %s)", bound_of(value, "start"), bound_of(value, "end"));
    } else if (column->type == BIGQUERY_FIELD_TIMESTAMP && json_is_string(value) &&
               (context & BIGQUERY_INT64_TIMESTAMPS) == 0) {
        shown = seconds_json(value);
    } else {
        shown = json_incref(value);
    }
    return json_pack("{s:o}", "v", shown);
}

static json_t *row_json(struct port_list columns, json_t *row, uint64_t context)
{
    json_t *cells = json_array();
    for (uint32_t i = 0; i < columns.count; i++) {
        const struct bigquery_table_field_schema *column = bigquery_column(columns, i);
        json_t *value = json_object_getn(row, (const char *)column->name.data, column->name.size);
        (void)json_array_append_new(cells, cell_json(column, value, context));
    }
    return json_pack("{s:o}", "f", cells);
}
/* NOLINTEND(misc-no-recursion) */

static json_t *table_data_json(const struct bigquery_table_data *data, uint64_t context)
{
    const uint32_t count = (context & BIGQUERY_NO_ROWS) != 0 ? 0 : data->rows.count;
    const uint64_t next = (context & BIGQUERY_PAGE_START) + count;
    json_t *rows = json_array();
    for (uint32_t i = 0; i < count; i++) {
        json_t *row = json_loadb(
            (const char *)data->rows.items[i].data, data->rows.items[i].size, JSON_ALLOW_NUL, NULL);
        (void)json_array_append_new(rows, row_json(data->schema->fields, row, context));
        json_decref(row);
    }
    return json_pack("{s:o,s:o*,s:o}",
                     "totalRows",
                     count_json(data->total_rows),
                     "pageToken",
                     next < data->total_rows ? count_json(next) : NULL,
                     "rows",
                     rows);
}

static void put_dml_stats(json_t *object, const struct bigquery_dml_stats *stats_or_null)
{
    const struct bigquery_dml_stats *stats = stats_or_null;
    if (stats != NULL) {
        put(object, "dmlStats", bigquery_to_json(&bigquery_dml_stats_message, stats));
        put(object,
            "numDmlAffectedRows",
            count_json(stats->inserted_row_count + stats->deleted_row_count +
                       stats->updated_row_count));
    }
}

/* Of a query job. While it runs, it has no schema. */
static json_t *results_json(const struct bigquery_query_response *response, uint64_t context)
{
    const struct bigquery_table_data data = {
        response->total_rows, response->rows, response->schema};
    json_t *body = data.schema == NULL ? json_object() : table_data_json(&data, context);
    put_dml_stats(body, response->dml_stats);
    put(body, "jobComplete", json_boolean(data.schema != NULL));
    put(body,
        "jobReference",
        bigquery_to_json(&bigquery_job_reference_message, response->job_reference));
    if (data.schema != NULL) {
        put(body, "schema", bigquery_to_json(&bigquery_table_schema_message, data.schema));
    }
    return body;
}

static json_t *query_json(const struct bigquery_query_response *response)
{
    json_t *rows = json_array();
    for (uint32_t i = 0; i < response->rows.count; i++) {
        (void)json_array_append_new(
            rows, json_pack("{s:[{s:o}]}", "f", "v", http_text(response->rows.items[i])));
    }
    json_t *schema = response->schema == NULL
                         ? json_pack("{s:[]}", "fields")
                         : bigquery_to_json(&bigquery_table_schema_message, response->schema);
    return json_pack("{s:b,s:o,s:o,s:o}",
                     "jobComplete",
                     true,
                     "schema",
                     schema,
                     "totalRows",
                     count_json(response->rows.count),
                     "rows",
                     rows);
}

/* --- errors: https://docs.cloud.google.com/bigquery/docs/error-messages ------------------------ */

static const struct reason {
    uint32_t reason;
    const char *word;
    const char *message; /* where the model has none */
} reasons[] = {
    {BIGQUERY_REASON_BACKEND_ERROR,
     "backendError",
     "Error encountered during execution. Retrying may solve the problem."},
    {BIGQUERY_REASON_INVALID,
     "invalid",
     "The job does not fit its source or its destination table."},
    {BIGQUERY_REASON_NOT_FOUND, "notFound", "Not found: a table of the job"},
    {BIGQUERY_REASON_DUPLICATE, "duplicate", "Already Exists: the destination table has rows"},
    {BIGQUERY_REASON_ACCESS_DENIED, "accessDenied", "Access Denied: the destination table"},
    {BIGQUERY_REASON_RATE_LIMIT_EXCEEDED,
     "rateLimitExceeded",
     "Exceeded rate limits: too many table update operations for this table."},
    {BIGQUERY_REASON_QUOTA_EXCEEDED, "quotaExceeded", "Quota exceeded"},
    {BIGQUERY_REASON_INTERNAL_ERROR,
     "internalError",
     "An internal error occurred and the request could not be completed."},
    {BIGQUERY_REASON_STOPPED,
     "stopped",
     "Job execution was cancelled: User requested cancellation"},
    {BIGQUERY_REASON_CONDITION_NOT_MET, "conditionNotMet", "Precondition check failed."},
    {BIGQUERY_REASON_RESOURCE_IN_USE, "resourceInUse", ""},
    {BIGQUERY_REASON_TIMEOUT, "timeout", ""},
    {BIGQUERY_REASON_JOB_BACKEND_ERROR, "jobBackendError", "The job met an error while it ran."},
    {BIGQUERY_REASON_JOB_INTERNAL_ERROR,
     "jobInternalError",
     "The job encountered an internal error during execution and was unable to complete "
     "successfully."},
    {BIGQUERY_REASON_JOB_RATE_LIMIT, "jobRateLimitExceeded", "The job exceeded rate limits."},
    {BIGQUERY_REASON_INVALID_QUERY, "invalidQuery", "The statement is not valid."},
    {BIGQUERY_REASON_RESOURCES_EXCEEDED,
     "resourcesExceeded",
     "Resources exceeded during query execution."},
};

/* A backend error, if it is none of these. */
static const struct reason *reason_of(uint32_t number)
{
    size_t i = ARRAY_COUNT(reasons) - 1;
    while (i > 0 && reasons[i].reason != number) {
        i--;
    }
    return &reasons[i];
}

const char *bigquery_reason_word(uint32_t number)
{
    return reason_of(number)->word;
}

static struct http_response
error_of(struct text_pool *scratch, uint32_t number, struct rpc_status status)
{
    static const char *const by_code[PORT_CODE_COUNT] = {
        [PORT_INVALID_ARGUMENT] = "invalid",
        [PORT_FAILED_PRECONDITION] = "invalid",
        [PORT_OUT_OF_RANGE] = "invalid",
        [PORT_NOT_FOUND] = "notFound",
        [PORT_ALREADY_EXISTS] = "duplicate",
        [PORT_ABORTED] = "conflict",
        [PORT_PERMISSION_DENIED] = "accessDenied",
        [PORT_RESOURCE_EXHAUSTED] = "rateLimitExceeded",
        [PORT_UNIMPLEMENTED] = "notImplemented",
        [PORT_INTERNAL] = "internalError",
    };
    /* These have HTTP 400, although a retry may succeed:
     * https://github.com/Aiven-Open/bigquery-connector-for-apache-kafka/commit/e71bf036 */
    if (number == BIGQUERY_REASON_JOB_BACKEND_ERROR ||
        number == BIGQUERY_REASON_JOB_INTERNAL_ERROR) {
        status.code = PORT_INVALID_ARGUMENT;
    }
    if (number == BIGQUERY_REASON_UPLOAD_GONE) {
        status.message = BYTES_LITERAL("Service Temporarily Unavailable");
        return http_error(scratch, HTTP_GONE, &status, "backendError");
    }
    const struct reason *reason = reason_of(number);
    const bool by_reason = reason->reason == number && status.code != PORT_UNIMPLEMENTED;
    const bool is_condition = number == BIGQUERY_REASON_CONDITION_NOT_MET;
    if (is_condition || number == BIGQUERY_REASON_RATE_LIMIT_EXCEEDED) {
        status.message = bytes_of_text(reason->message);
    }
    return http_error(
        scratch,
        is_condition ? HTTP_PRECONDITION_FAILED : service_http_status((enum port_code)status.code),
        &status,
        by_reason || by_code[status.code] == NULL ? reason->word : by_code[status.code]);
}

static json_t *insert_errors_json(const struct bigquery_insert_all_response *response)
{
    json_t *body = json_pack("{s:s}", "kind", "bigquery#tableDataInsertAllResponse");
    if (response->insert_errors.count > 0) {
        put(body, "insertErrors", json_array());
    }
    for (uint32_t i = 0; i < response->insert_errors.count; i++) {
        const struct bigquery_insert_error *item = response->insert_errors.items[i];
        /* clang-format off */
        (void)json_array_append_new(json_object_get(body, "insertErrors"),
            json_pack("{s:i,s:[{s:s,s:o,s:s,s:o}]}",
                      "index", (int)item->index,
                      "errors",
                      "reason", reason_of(item->error->reason)->word,
                      "location", http_text(item->error->location),
                      "debugInfo", "",
                      "message", http_text(item->error->message)));
        /* clang-format on */
    }
    return body;
}

/* --- jobs -------------------------------------------------------------------------------------- */

static json_t *job_error_json(const struct bigquery_error *error)
{
    const struct reason *reason = reason_of(error->reason);
    const bool has_message = error->message.size > 0 && bytes_is_utf8(error->message);
    return json_pack("{s:s,s:o}",
                     "reason",
                     reason->word,
                     "message",
                     has_message ? http_text(error->message) : json_string(reason->message));
}

static json_t *status_json(const struct bigquery_job_status *status)
{
    static const char *const states[] = {[BIGQUERY_JOB_PENDING] = "PENDING",
                                         [BIGQUERY_JOB_RUNNING] = "RUNNING",
                                         [BIGQUERY_JOB_DONE] = "DONE"};
    json_t *json = json_pack("{s:s}", "state", states[status->state]);
    if (status->error_result != NULL) {
        put(json, "errorResult", job_error_json(status->error_result));
    }
    if (status->errors.count > 0) {
        put(json, "errors", json_pack("[o]", job_error_json(status->errors.items[0])));
    }
    return json;
}

static json_t *statistics_json(const struct bigquery_job_statistics *statistics, const char *kind)
{
    json_t *json = bigquery_to_json(
        &bigquery_job_statistics_message,
        &(struct bigquery_job_statistics){.creation_time = statistics->creation_time,
                                          .start_time = statistics->start_time,
                                          .end_time = statistics->end_time});
    json_t *own = json_object();
    if (strcmp(kind, "query") == 0) {
        const struct bytes type = statistics->statement_type;
        put(own, "statementType", type.size > 0 ? http_text(type) : json_string("SELECT"));
        put_dml_stats(own, statistics->dml_stats);
    } else if (statistics->end_time != 0 && strcmp(kind, "copy") == 0) {
        put(own, "copiedRows", count_json(statistics->output_rows));
    } else if (statistics->end_time != 0) {
        put(own, "outputRows", count_json(statistics->output_rows));
        put(own, "badRecords", count_json(statistics->bad_records));
    }
    put(json, kind, own);
    return json;
}

static json_t *job_json(const struct bigquery_job *job)
{
    const struct bytes sent = job->configuration->as_sent;
    const struct bigquery_job_configuration_query *query = job->configuration->query;
    json_t *configuration = sent.size == 0
                                ? json_pack("{s:{s:s}}", "query", "query", "")
                                : json_loadb((const char *)sent.data, sent.size, 0, NULL);
    const bool is_load = json_is_object(json_object_get(configuration, "load"));
    const bool is_copy = json_is_object(json_object_get(configuration, "copy"));
    put(configuration, "jobType", json_string(is_load ? "LOAD" : is_copy ? "COPY" : "QUERY"));
    if (query != NULL) {
        put(json_object_get(configuration, "query"),
            "destinationTable",
            bigquery_to_json(&bigquery_table_reference_message, query->destination_table));
    }
    /* clang-format off */
    return json_pack("{s:s,s:o,s:o,s:o,s:o}",
        "kind", "bigquery#job",
        "jobReference", bigquery_to_json(&bigquery_job_reference_message, job->job_reference),
        "configuration", configuration,
        "status", status_json(job->status),
        "statistics", statistics_json(job->statistics, is_load ? "load" : is_copy ? "copy" : "query"));
    /* clang-format on */
}

/* --- the rest ---------------------------------------------------------------------------------- */

static json_t *
listing_json(const struct bigquery_listing *listing, bool of_tables, uint64_t context)
{
    const uint64_t next = (context & BIGQUERY_PAGE_START) + listing->items.count;
    json_t *items = json_array();
    for (uint32_t i = 0; i < listing->items.count; i++) {
        json_t *reference =
            bigquery_to_json(&bigquery_table_reference_message, listing->items.items[i]);
        (void)json_array_append_new(
            items,
            of_tables ? json_pack("{s:o,s:s}", "tableReference", reference, "type", "TABLE")
                      : json_pack("{s:o}", "datasetReference", reference));
    }
    return json_pack("{s:o,s:o*}",
                     of_tables ? "tables" : "datasets",
                     items,
                     "nextPageToken",
                     next < listing->total_items ? count_json(next) : NULL);
}

static json_t *body_of(const struct port_method *method, const void *payload, uint64_t context)
{
    const struct port_message *type = method->response;
    if (type == &bigquery_table_data_message) {
        return table_data_json(payload, context);
    }
    if (type == &bigquery_query_response_message) {
        const struct bigquery_query_response *response = payload;
        return response->job_reference == NULL ? query_json(response)
                                               : results_json(response, context);
    }
    if (type == &bigquery_insert_all_response_message) {
        return insert_errors_json(payload);
    }
    if (type == &bigquery_job_message) {
        return method == &bigquery_cancel_job_method ? json_pack("{s:o}", "job", job_json(payload))
                                                     : job_json(payload);
    }
    if (type == &bigquery_listing_message) {
        return listing_json(payload, method == &bigquery_list_tables_method, context);
    }
    json_t *body = bigquery_to_json(type, payload);
    if (type == &bigquery_table_message) {
        put(body, "type", json_string("TABLE"));
    }
    return body;
}

struct http_response bigquery_rest_reply(struct text_pool *scratch,
                                         const struct port_answer *answer,
                                         const struct rpc_status *status,
                                         uint64_t context)
{
    if (status->code != PORT_OK) {
        return error_of(scratch, answer->status.causes[0].reason, *status);
    }
    if (answer->payload == NULL) {
        return http_json(scratch, HTTP_NO_CONTENT, NULL);
    }
    if (answer->method->response != &bigquery_upload_message) {
        return http_json(scratch, HTTP_OK, body_of(answer->method, answer->payload, context));
    }
    const struct bigquery_upload *upload = answer->payload;
    if (answer->method == &bigquery_start_upload_method) {
        return upload_started(scratch, "/upload/bigquery/v2/projects/_/jobs", upload->upload_id);
    }
    return upload->job == NULL ? upload_incomplete(scratch, upload->persisted_size, context)
                               : http_json(scratch, HTTP_OK, job_json(upload->job));
}
