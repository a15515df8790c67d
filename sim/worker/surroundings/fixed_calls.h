/* The gRPC calls that a worker's surroundings answer without a model: its secrets, and the services
 * of operations.h. Each gets one response to its first request, and no history has them. */
#ifndef SIM_WORKER_SURROUNDINGS_FIXED_CALLS_H
#define SIM_WORKER_SURROUNDINGS_FIXED_CALLS_H

#include "models/wire/input.h"
#include "models/wire/responder.h"
#include "sim/worker/surroundings/asker.h"

/* False if the input belongs to another call. */
bool fixed_calls_take_input(const struct asker *asker, const struct input *input);

/* Keep the response to an HTTP request for LOOK_UP_DELAY. Its texts must last that long. Returns what the
 * responder is to say. */
struct http_response fixed_calls_hold(const struct asker *asker,
                                      struct responder_request request,
                                      struct http_response response);

/* When the next response that is held is due; TIME_NEVER if there is none. */
nanos fixed_calls_due(const struct buffer *calls);
void fixed_calls_send_due(struct buffer *calls, nanos now);

#endif
