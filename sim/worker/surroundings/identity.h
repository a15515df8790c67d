/* Who and where a worker is: a stand-in for the metadata server, ID tokens, and the keys that verify them.
 * All values are made up. The stand-in listens on loopback, at the port that GCE_METADATA_HOST names.
 * https://cloud.google.com/run/docs/container-contract#metadata-server */
#ifndef SIM_WORKER_SURROUNDINGS_IDENTITY_H
#define SIM_WORKER_SURROUNDINGS_IDENTITY_H

#include "models/wire/responder.h"
#include "sim/worker/surroundings/asker.h"

/* The status is 0 if the request is for none of these. */
struct http_response identity_respond(const struct asker *asker, struct responder_request request);

#endif
