/* Pub/Sub over REST, which Beam's PubsubIO and gcloud-aio use. */
#ifndef MODELS_WIRE_REST_PUBSUB_H
#define MODELS_WIRE_REST_PUBSUB_H

#include "models/wire/served.h"

struct rest_call pubsub_rest_request(struct text_pool *scratch, const struct http_request *request);
json_t *pubsub_rest_response(const struct port_answer *answer,
                             const struct rpc_status *status,
                             uint64_t context,
                             uint32_t *http_status);

#endif
