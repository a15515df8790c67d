/* The file system over HTTP, for its struct served_service. */
#ifndef MODELS_WIRE_REST_FILES_H
#define MODELS_WIRE_REST_FILES_H

#include "models/wire/served.h"

struct rest_call files_rest_request(struct text_pool *scratch, const struct http_request *request);
struct http_response files_rest_reply(struct text_pool *scratch,
                                      const struct port_answer *answer,
                                      const struct rpc_status *status,
                                      uint64_t context);

#endif
