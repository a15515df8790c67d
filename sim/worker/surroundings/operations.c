#include "sim/worker/surroundings/operations.h"

#include "models/wire/rest/http_route.h"
#include "sim/os/words.h"

#include <fnmatch.h>
#include <stddef.h>

/* The order matters. */
/* clang-format off */
#include "sinks/port/as_structs.def"
#include "sim/worker/surroundings/operations.def"
#include "sinks/port/as_end.def"
#include "sinks/port/as_tables.def"
#include "sim/worker/surroundings/operations.def"
#include "sinks/port/as_end.def"
/* clang-format on */

enum reply_kind {
    REPLY_EMPTY = 0,
    REPLY_ECHO, /* the resource that is created */
    REPLY_NOT_FOUND,
    REPLY_GRANT,
};

#define METRICS "/google.monitoring.v3.MetricService/"

/* Both columns are patterns. A read of these services is not served. */
static const struct operation {
    const char *service_or_null; /* of what is accepted and not judged */
    const char *grpc;
    const char *rest;
    enum reply_kind reply;
} operations[] = {
    /* clang-format off */
    {NULL, "*/TestIamPermissions", "POST *.googleapis.com/*:testIamPermissions", REPLY_GRANT},
    {NULL, "", "GET *.googleapis.com/storage/v1/b/*/iam/testPermissions", REPLY_GRANT},
    {"Logging", "/google.logging.v2.LoggingServiceV2/WriteLogEntries",
     "POST logging.googleapis.com/v2/entries:write", REPLY_EMPTY},
    {"Monitoring", METRICS "Create*TimeSeries",
     "POST monitoring.googleapis.com/v3/*/timeSeries*", REPLY_EMPTY},
    {"Monitoring", METRICS "CreateMetricDescriptor",
     "POST monitoring.googleapis.com/v3/*/metricDescriptors", REPLY_ECHO},
    {"Monitoring", METRICS "GetMetricDescriptor",
     "GET monitoring.googleapis.com/v3/*/metricDescriptors/*", REPLY_NOT_FOUND},
    {"Trace", "/google.devtools.cloudtrace.v2.TraceService/BatchWriteSpans",
     "POST cloudtrace.googleapis.com/v2/*/traces:batchWrite", REPLY_EMPTY},
    {"Trace", "/google.devtools.cloudtrace.v1.TraceService/PatchTraces",
     "PATCH cloudtrace.googleapis.com/v1/*/traces", REPLY_EMPTY},
    {"Telemetry", "/opentelemetry.proto.collector.*/Export", "", REPLY_EMPTY},
    {"Error Reporting", "/google.devtools.clouderrorreporting.*/ReportErrorEvent",
     "POST clouderrorreporting.googleapis.com/*/events:report", REPLY_EMPTY},
    /* clang-format on */
};

static const struct operation *find(const char *call, bool is_rest)
{
    for (const struct operation *at = operations; at < operations + ARRAY_COUNT(operations); at++) {
        const char *pattern = is_rest ? at->rest : at->grpc;
        if (pattern[0] != '\0' && fnmatch(pattern, call, 0) == 0) {
            return at;
        }
    }
    return NULL;
}

static void note_use(const struct asker *asker, const struct operation *operation)
{
    char *used = asker->surroundings->unjudged_services;
    const size_t size = strlen(used);
    if (operation->service_or_null != NULL && strstr(used, operation->service_or_null) == NULL) {
        (void)snprintf(used + size,
                       sizeof(asker->surroundings->unjudged_services) - size,
                       "%s%s",
                       size == 0 ? "" : ", ",
                       operation->service_or_null);
    }
}

/* Cloud Storage takes the permissions in the query, and the other services in the body. */
static json_t *grant_of(const struct asker *asker, struct bytes query, struct bytes body)
{
    json_t *asked = body.size == 0 ? NULL : json_loadb((const char *)body.data, body.size, 0, NULL);
    json_t *granted = json_array();
    (void)json_array_extend(granted, json_object_get(asked, "permissions"));
    json_decref(asked);
    for (struct bytes name = asker_parameter(asker, &query, "permissions"); name.size > 0;
         name = asker_parameter(asker, &query, "permissions")) {
        (void)json_array_append_new(granted, json_stringn((const char *)name.data, name.size));
    }
    return json_pack("{s:o}", "permissions", granted);
}

struct http_response operations_respond(const struct asker *asker, struct responder_request request)
{
    struct bytes query = bytes_of_text(request.target);
    const struct operation *operation =
        find(text_format(asker->texts,
                         "%s %.*s%s",
                         request.method,
                         (int)strcspn(request.authority, ":"),
                         request.authority,
                         text_copy(asker->texts, words_split(&query, '?'))),
             true);
    if (operation == NULL) {
        return (struct http_response){0};
    }
    note_use(asker, operation);
    switch (operation->reply) {
    case REPLY_EMPTY:
        return http_json(asker->texts, 200, json_object());
    case REPLY_ECHO:
        return (struct http_response){.status = 200, .body = request.body};
    case REPLY_NOT_FOUND:
        return asker_error(asker, PORT_NOT_FOUND, "not found");
    case REPLY_GRANT:
        return http_json(asker->texts, 200, grant_of(asker, query, request.body));
    }
    UNREACHABLE();
}

bool operations_serve(const char *method)
{
    return find(method, false) != NULL;
}

struct fixed_reply
operations_reply(const struct asker *asker, const char *method, struct bytes request)
{
    const struct operation *operation = find(method, false);
    CHECK(operation != NULL);
    note_use(asker, operation);
    if (operation->reply == REPLY_EMPTY) {
        return (struct fixed_reply){PORT_OK, BYTES_LITERAL("")};
    }
    if (operation->reply == REPLY_NOT_FOUND) {
        return (struct fixed_reply){PORT_NOT_FOUND, BYTES_LITERAL("not found")};
    }
    const struct second_field *asked = service_parse(asker->texts, &second_field_message, request);
    if (asked == NULL || (operation->reply == REPLY_ECHO && asked->values.count == 0)) {
        return (struct fixed_reply){PORT_INVALID_ARGUMENT,
                                    BYTES_LITERAL("the request is malformed")};
    }
    const struct first_field granted = {asked->values};
    return (struct fixed_reply){PORT_OK,
                                operation->reply == REPLY_ECHO
                                    ? asked->values.items[0]
                                    : service_encode(asker->texts, &first_field_message, &granted)};
}
