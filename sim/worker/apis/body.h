/* The body of a request to an API as JSON, so that the judge can compare its fields. */
#ifndef SIM_WORKER_APIS_BODY_H
#define SIM_WORKER_APIS_BODY_H

#include "sim/os/text.h"

/* Each returns a JSON object. */

/* An object stays as it is, and a form gives its fields. Anything else is the member "body". */
const char *api_body_of_http(struct text_pool *texts, struct bytes content_type, struct bytes body);

/* The fields of a form or a query. */
const char *api_body_of_form(struct text_pool *texts, struct bytes form);

/* Without a schema, fields go by their numbers. */
const char *api_body_of_protobuf(struct text_pool *texts, struct bytes message);

/* The object with one more member in front. `value` is JSON. */
const char *
api_body_with(struct text_pool *texts, const char *object, const char *name, const char *value);

/* The list at a path such as "data.events"; empty if there is none. */
struct bytes api_body_items(struct text_pool *texts, struct bytes object, const char *path_or_null);

/* A JSON string. Bytes that are not UTF-8 are given in Base64. */
const char *api_body_quote(struct text_pool *texts, struct bytes text);

#endif
