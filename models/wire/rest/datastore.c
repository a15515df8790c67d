/* The routes of google/datastore/v1/datastore.proto. Without gRPC, the clients for Java and Python send
 * them protobuf, and expect it in the response and in an error. */
#include "models/wire/rest/datastore.h"

#include "models/wire/rest/http_route.h"
#include "models/wire/rest/routes.h"
#include "sim/os/words.h"
#include "sinks/port/datastore.h"

#define PROTOBUF "application/x-protobuf"

static const struct rest_route routes[] = {
    {"POST", "projects/*", ":lookup", &datastore_lookup_method, "project_id", "*"},
    {"POST", "projects/*", ":runQuery", &datastore_run_query_method, "project_id", "*"},
    {"POST",
     "projects/*",
     ":runAggregationQuery",
     &datastore_run_aggregation_query_method,
     "project_id",
     "*"},
    {"POST",
     "projects/*",
     ":beginTransaction",
     &datastore_begin_transaction_method,
     "project_id",
     "*"},
    {"POST", "projects/*", ":commit", &datastore_commit_method, "project_id", "*"},
    {"POST", "projects/*", ":rollback", &datastore_rollback_method, "project_id", "*"},
    {"POST", "projects/*", ":allocateIds", &datastore_allocate_ids_method, "project_id", "*"},
    {"POST", "projects/*", ":reserveIds", &datastore_reserve_ids_method, "project_id", "*"},
    {0},
};

static const struct proto_enum enums[] = {
    {"op", "OPERATOR_UNSPECIFIED AND OR", &datastore_composite_filter_message},
    {"op",
     "OPERATOR_UNSPECIFIED LESS_THAN LESS_THAN_OR_EQUAL GREATER_THAN GREATER_THAN_OR_EQUAL EQUAL "
     "IN - - "
     "NOT_EQUAL - HAS_ANCESTOR - NOT_IN",
     &datastore_property_filter_message},
    {"direction", "DIRECTION_UNSPECIFIED ASCENDING DESCENDING", NULL},
    {"mode", "MODE_UNSPECIFIED TRANSACTIONAL NON_TRANSACTIONAL", NULL},
    {"read_consistency", "READ_CONSISTENCY_UNSPECIFIED STRONG EVENTUAL", NULL},
    {"conflict_resolution_strategy", "STRATEGY_UNSPECIFIED SERVER_VALUE - FAIL", NULL},
    {"set_to_server_value", "SERVER_VALUE_UNSPECIFIED REQUEST_TIME", NULL},
    {"entity_result_type", "RESULT_TYPE_UNSPECIFIED FULL PROJECTION KEY_ONLY", NULL},
    {"more_results",
     "MORE_RESULTS_TYPE_UNSPECIFIED NOT_FINISHED MORE_RESULTS_AFTER_LIMIT NO_MORE_RESULTS "
     "MORE_RESULTS_AFTER_CURSOR",
     NULL},
    {0},
};

static const struct rest_api api = {"v1", routes, enums};

struct rest_call datastore_rest_request(struct text_pool *scratch,
                                        const struct http_request *request)
{
    struct bytes type = service_http_header(request, "content-type");
    const bool is_protobuf = words_skip(&type, PROTOBUF);
    struct http_request routed = *request;
    routed.body = is_protobuf ? (struct bytes){0} : request->body;
    struct rest_call call = rest_routes_request(&api, scratch, &routed);
    if (call.method == NULL) {
        return call;
    }
    const struct port_message *message = call.method->request;
    const void *decoded =
        is_protobuf ? service_parse(scratch, message, request->body) : call.payload;
    uint8_t *payload = text_memory(scratch, 1, message->size);
    if (decoded == NULL) {
        call.error_or_null = "The body is no valid protobuf message.";
    } else {
        memcpy(payload, decoded, message->size);
        call.unread =
            is_protobuf ? unread_fields_find(scratch, message, request->body) : call.unread;
    }
    /* The field has the project's id, where other APIs have a resource name. */
    struct bytes project = call.resource;
    (void)words_skip(&project, "projects/");
    memcpy(payload + proto_json_field(message, BYTES_LITERAL("project_id"))->offset,
           &project,
           sizeof(project));
    call.payload = payload;
    call.context = is_protobuf;
    return call;
}

struct http_response datastore_rest_reply(struct text_pool *scratch,
                                          const struct port_answer *answer,
                                          const struct rpc_status *status,
                                          uint64_t context)
{
    const uint32_t code = service_http_status((enum port_code)status->code);
    if (context == 0) {
        return http_json(
            scratch,
            code,
            rest_routes_response(&api, answer->method->response, answer->payload, status, code));
    }
    struct http_response response = {.status = code,
                                     .headers = BYTES_LITERAL("Content-Type: " PROTOBUF "\n")};
    if (status->code != PORT_OK) {
        response.body = service_encode(scratch, &rpc_status_message, status);
    } else if (answer->payload != NULL) {
        response.body = service_encode(scratch, answer->method->response, answer->payload);
    }
    return response;
}
