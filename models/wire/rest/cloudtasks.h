/* Cloud Tasks over REST, for its struct served_service. */
#ifndef MODELS_WIRE_REST_CLOUDTASKS_H
#define MODELS_WIRE_REST_CLOUDTASKS_H

#include "models/wire/served.h"

struct rest_call cloudtasks_rest_request(struct text_pool *scratch,
                                         const struct http_request *request);
json_t *cloudtasks_rest_response(const struct port_answer *answer,
                                 const struct rpc_status *status,
                                 uint64_t is_v2,
                                 uint32_t *http_status);

#endif
