/* The elements of Redis's protocol. */
#ifndef MODELS_WIRE_FRAMES_RESP_H
#define MODELS_WIRE_FRAMES_RESP_H

#include "models/wire/frames/protocol.h"

/* Take a scalar, or the header of an aggregate. False if none is left. */
bool resp_take(struct bytes *rest, struct bytes *value);

/* Whether the response to a command may come only after another client's command, or more than once. */
bool resp_may_wait(struct bytes request);

/* Whether a command stores a value, and learns nothing of what the key held. */
bool resp_only_writes(struct bytes request);

#endif
