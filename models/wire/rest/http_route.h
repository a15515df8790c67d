/* Paths, queries and JSON responses of the REST APIs of BigQuery and Cloud Storage. */
#ifndef MODELS_WIRE_REST_HTTP_ROUTE_H
#define MODELS_WIRE_REST_HTTP_ROUTE_H

#include "models/wire/served.h"

/* Match a path, and put its ":name" segments into the object, percent-decoded. */
bool http_match(struct text_pool *scratch, const char *pattern, struct bytes path, json_t *members);

/* A path without its percent-encoding. */
struct bytes http_decode_path(struct text_pool *scratch, struct bytes path);

/* The decoded value of a query parameter; empty if there is none. */
struct bytes http_parameter(struct text_pool *scratch, struct bytes query, const char *name);

/* Whether a query parameter is true. */
bool http_flag(struct text_pool *scratch, struct bytes query, const char *name);

/* A JSON string, or null if the text is not UTF-8. */
json_t *http_text(struct bytes text);

/* Releases the body. */
struct http_response http_json(struct text_pool *scratch, uint32_t status, json_t *body_or_null);

/* The error of Google's older APIs, which has a list with a reason. */
struct http_response http_error(struct text_pool *scratch,
                                uint32_t http_status,
                                const struct rpc_status *status,
                                const char *reason);

#endif
