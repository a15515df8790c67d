/* The REST API of Firestore. */
#ifndef MODELS_WIRE_REST_FIRESTORE_H
#define MODELS_WIRE_REST_FIRESTORE_H

#include "models/wire/served.h"

struct rest_call firestore_rest_request(struct text_pool *scratch,
                                        const struct http_request *request);
json_t *firestore_rest_response(const struct port_answer *answer,
                                const struct rpc_status *status,
                                uint64_t context,
                                uint32_t *http_status);

#endif
