/* A request is put together as the JSON of its port message, from the path, query and body. */
#include "scenarios/src/setup/services/bigquery/rest.h"

#include "scenarios/src/base/seeds.h"
#include "scenarios/src/base/words.h"
#include "scenarios/src/setup/services/bigquery/json.h"
#include "sinks/port/bigquery_columns.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdlib.h>

/* The context of tabledata.list is the index of the first row, and this flag. */
#define INT64_TIMESTAMPS (UINT64_C(1) << 63)
#define MICROS_PER_S     1000000

#define DATASET "projects/:projectId/datasets/:datasetId"
#define TABLE   DATASET "/tables/:tableId"

static const struct rest_route {
    const char *verb;
    const char *path;
    const struct port_method *method;
    const char *body_or_null; /* the member that the body becomes */
} routes[] = {
    {"POST", "projects/:projectId/datasets", &bigquery_insert_dataset_method, "dataset"},
    {"GET", DATASET, &bigquery_get_dataset_method, NULL},
    {"POST", DATASET "/tables", &bigquery_insert_table_method, "table"},
    {"GET", TABLE, &bigquery_get_table_method, NULL},
    {"PATCH", TABLE, &bigquery_patch_table_method, "table"},
    {"DELETE", TABLE, &bigquery_delete_table_method, NULL},
    {"GET", TABLE "/data", &bigquery_list_table_data_method, NULL},
    {"POST", "projects/:projectId/queries", &bigquery_query_method, "queryRequest"},
};

/* --- requests ---------------------------------------------------------------------------------- */

static json_t *percent_decoded(struct text_pool *scratch, struct bytes text)
{
    char *result = text_copy(scratch, text);
    size_t size = 0;
    for (const char *at = result; *at != '\0'; at++) {
        if (at[0] == '%' && isxdigit((uint8_t)at[1]) && isxdigit((uint8_t)at[2])) {
            result[size++] = (char)strtol((char[]){at[1], at[2], '\0'}, NULL, 16);
            at += 2;
        } else {
            result[size++] = *at;
        }
    }
    return json_stringn(result, size);
}

/* Match a path, and put its ":name" segments into the object. */
static bool
match(struct text_pool *scratch, const char *pattern, struct bytes path, json_t *members)
{
    (void)json_object_clear(members);
    for (struct bytes rest = bytes_of_text(pattern); rest.size > 0;) {
        struct bytes wanted = words_split(&rest, '/');
        const struct bytes segment = words_split(&path, '/');
        if (segment.size > 0 && words_skip(&wanted, ":")) {
            (void)json_object_set_new(
                members, text_copy(scratch, wanted), percent_decoded(scratch, segment));
        } else if (!bytes_equal(wanted, segment)) {
            return false;
        }
    }
    return path.size == 0;
}

static struct bytes parameter(struct bytes query, const char *name)
{
    while (query.size > 0) {
        struct bytes value = words_split(&query, '&');
        if (words_equal(words_split(&value, '='), name)) {
            return value;
        }
    }
    return (struct bytes){0};
}

static void put_text(json_t *members, const char *name, struct bytes text)
{
    if (text.size > 0) {
        (void)json_object_set_new(members, name, json_stringn((const char *)text.data, text.size));
    }
}

/* The port has the statement at the top, and its parameters as a map of strings. */
static const void *read_query(struct bigquery_reading *reading, json_t *members)
{
    json_t *body = json_object_get(members, "queryRequest");
    json_t *list = json_object_get(body, "queryParameters");
    json_t *parameters = json_object();
    for (size_t i = 0; i < json_array_size(list); i++) {
        json_t *item = json_array_get(list, i);
        (void)json_object_set(parameters,
                              json_string_value(json_object_get(item, "name")),
                              json_object_get(json_object_get(item, "parameterValue"), "value"));
    }
    (void)json_object_set_new(members, "queryParameters", parameters);
    (void)json_object_set(members, "query", json_object_get(body, "query"));
    struct bigquery_query_request *query =
        bigquery_from_json(reading, &bigquery_query_request_message, members);
    query->has_use_legacy_sql = true;
    query->use_legacy_sql = !json_is_false(json_object_get(body, "useLegacySql"));
    return query;
}

static struct rest_call read_call(struct text_pool *scratch,
                                  const struct rest_route *route,
                                  const struct http_request *request,
                                  json_t *members)
{
    struct rest_call call = {.method = route->method};
    struct bigquery_reading reading = {.scratch = scratch};
    if (route->body_or_null != NULL) {
        json_error_t error;
        json_t *body = json_loadb((const char *)request->body.data, request->body.size, 0, &error);
        if (body == NULL) {
            call.error_or_null =
                text_format(scratch, "Invalid JSON payload received: %s", error.text);
            return call;
        }
        (void)json_object_set_new(members, route->body_or_null, body);
    }
    put_text(members, "ifMatch", request->if_match);
    put_text(members, "maxResults", parameter(request->query, "maxResults"));
    put_text(members, "startIndex", parameter(request->query, "startIndex"));
    put_text(members, "startIndex", parameter(request->query, "pageToken"));
    call.payload = route->method == &bigquery_query_method
                       ? read_query(&reading, members)
                       : bigquery_from_json(&reading, route->method->request, members);
    call.error_or_null = reading.error_or_null;
    if (route->method == &bigquery_list_table_data_method) {
        const struct bigquery_list_table_data_request *list = call.payload;
        const bool as_int64 =
            words_contain("true True",
                          parameter(request->query, "formatOptions.useInt64Timestamp")) ||
            words_equal(parameter(request->query, "formatOptions.timestampOutputFormat"), "INT64");
        call.context = (list->start_index & ~INT64_TIMESTAMPS) | (as_int64 ? INT64_TIMESTAMPS : 0);
    }
    return call;
}

struct rest_call bigquery_rest_request(struct text_pool *scratch,
                                       const struct http_request *request)
{
    struct rest_call call = {0};
    struct bytes path = request->path;
    /* Some clients take the endpoint for the whole base URL. */
    (void)words_skip(&path, "/bigquery/v2");
    if (!words_skip(&path, "/") || parameter(request->query, "selectedFields").size > 0) {
        return call;
    }
    json_t *members = json_object();
    for (size_t i = 0; i < ARRAY_COUNT(routes) && call.method == NULL; i++) {
        if (words_equal(request->verb, routes[i].verb) &&
            match(scratch, routes[i].path, path, members)) {
            call = read_call(scratch, &routes[i], request, members);
        }
    }
    json_decref(members);
    call.resource = path;
    return call;
}

/* --- responses --------------------------------------------------------------------------------- */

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
               (context & INT64_TIMESTAMPS) == 0) {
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
    const uint64_t next = (context & ~INT64_TIMESTAMPS) + data->rows.count;
    json_t *rows = json_array();
    for (uint32_t i = 0; i < data->rows.count; i++) {
        json_t *row = json_loadb(
            (const char *)data->rows.items[i].data, data->rows.items[i].size, JSON_ALLOW_NUL, NULL);
        (void)json_array_append_new(rows, row_json(data->schema->fields, row, context));
        json_decref(row);
    }
    return json_pack("{s:o,s:o*,s:o}",
                     "totalRows",
                     json_sprintf("%" PRIu64, data->total_rows),
                     "pageToken",
                     next < data->total_rows ? json_sprintf("%" PRIu64, next) : NULL,
                     "rows",
                     rows);
}

static json_t *query_json(const struct bigquery_query_response *response)
{
    json_t *rows = json_array();
    for (uint32_t i = 0; i < response->rows.count; i++) {
        (void)json_array_append_new(rows,
                                    json_pack("{s:[{s:s%}]}",
                                              "f",
                                              "v",
                                              response->rows.items[i].data,
                                              response->rows.items[i].size));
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
                     json_sprintf("%" PRIu32, response->rows.count),
                     "rows",
                     rows);
}

/* https://docs.cloud.google.com/bigquery/docs/error-messages */
static json_t *error_json(uint16_t reason, const struct rpc_status *status, uint32_t *http_status)
{
    static const char *const by_code[PORT_CODE_COUNT] = {
        [PORT_INVALID_ARGUMENT] = "invalid",
        [PORT_FAILED_PRECONDITION] = "invalid",
        [PORT_NOT_FOUND] = "notFound",
        [PORT_ALREADY_EXISTS] = "duplicate",
        [PORT_ABORTED] = "conflict",
        [PORT_PERMISSION_DENIED] = "accessDenied",
        [PORT_RESOURCE_EXHAUSTED] = "rateLimitExceeded",
        [PORT_UNIMPLEMENTED] = "notImplemented",
        [PORT_INTERNAL] = "internalError",
    };
    const char *word = by_code[status->code] == NULL ? "backendError" : by_code[status->code];
    if (reason == BIGQUERY_REASON_CONDITION_NOT_MET) {
        word = "conditionNotMet";
        *http_status = 412;
    } else if (reason == BIGQUERY_REASON_RATE_LIMIT_EXCEEDED ||
               reason == BIGQUERY_REASON_QUOTA_EXCEEDED) {
        word = reason == BIGQUERY_REASON_QUOTA_EXCEEDED ? "quotaExceeded" : "rateLimitExceeded";
    }
    json_t *body = service_http_error(*http_status, status);
    json_t *error = json_object_get(body, "error");
    (void)json_object_set_new(error,
                              "errors",
                              json_pack("[{s:O,s:s,s:s}]",
                                        "message",
                                        json_object_get(error, "message"),
                                        "domain",
                                        "global",
                                        "reason",
                                        word));
    return body;
}

json_t *bigquery_rest_response(const struct port_answer *answer,
                               const struct rpc_status *status,
                               uint64_t context,
                               uint32_t *http_status)
{
    if (status->code != PORT_OK) {
        return error_json(answer->status.causes[0].reason, status, http_status);
    }
    if (answer->payload == NULL) {
        *http_status = 204;
        return NULL;
    }
    if (answer->method == &bigquery_list_table_data_method) {
        return table_data_json(answer->payload, context);
    }
    if (answer->method == &bigquery_query_method) {
        return query_json(answer->payload);
    }
    json_t *body = bigquery_to_json(answer->method->response, answer->payload);
    if (answer->method->response == &bigquery_table_message) {
        (void)json_object_set_new(body, "type", json_string("TABLE"));
    }
    return body;
}
