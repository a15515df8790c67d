/* The HTTP responses that a worker gets without a model: its secrets, its schema registry, and those
 * of identity.h and operations.h. */
#ifndef SIM_WORKER_SURROUNDINGS_RESPONSES_H
#define SIM_WORKER_SURROUNDINGS_RESPONSES_H

#include "models/wire/responder.h"
#include "sim/worker/apis/request.h"
#include "sim/worker/surroundings/asker.h"

/* The status is 0 if the request is for a model, or for an API. Only in the second case is *call filled. */
struct http_response responses_find(const struct asker *asker,
                                    struct responder_request request,
                                    struct api_request *call);

#endif
