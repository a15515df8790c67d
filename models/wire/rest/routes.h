/* Serves gRPC methods over REST by a table of their google.api.http annotations. */
#ifndef MODELS_WIRE_REST_ROUTES_H
#define MODELS_WIRE_REST_ROUTES_H

#include "models/wire/rest/proto_json.h"

struct rest_route {
    const char *verb;
    const char *resource; /* after the version; a segment of "*" stands for any one */
    const char *suffix;   /* after the resource, such as ":publish" or "/topics" */
    const struct port_method *method;
    const char *resource_field; /* a text field, or "field.name" in the body's message */
    const char *body_or_null;   /* the field that the body is, or "*" for the whole request */
};

struct rest_api {
    const char *versions;            /* separated by spaces */
    const struct rest_route *routes; /* ends with a zeroed one */
    const struct proto_enum *enums;
};

struct bytes rest_percent_decoded(struct text_pool *scratch, struct bytes text);

/* Query parameters set the top-level fields of their names. */
struct rest_call rest_routes_request(const struct rest_api *api,
                                     struct text_pool *scratch,
                                     const struct http_request *request);

/* The body for a status and, if that is OK, a response, which is empty without a message. */
json_t *rest_routes_response(const struct rest_api *api,
                             const struct port_message *message_or_null,
                             const void *payload,
                             const struct rpc_status *status,
                             uint32_t http_status);

#endif
