/* The messages and the method of messages.def as C declarations. */
#ifndef MODELS_WIRE_FRAMES_MESSAGES_H
#define MODELS_WIRE_FRAMES_MESSAGES_H

#include "sinks/port/port.h"

/* The order matters. */
/* clang-format off */
#include "sinks/port/as_structs.def"
#include "models/wire/frames/messages.def"
#include "sinks/port/as_end.def"
/* clang-format on */

#define RELAY_PATH "/server/RoundTrip"

extern const struct port_service relay_service;

#endif
