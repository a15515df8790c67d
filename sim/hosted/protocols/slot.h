/* Version 2 of the host protocol (sim/guest/PROTOCOL.md), in which an operator is a slot of Flink's own
 * tasks. sim/core/engine/slot.h is the engine's side. */
#ifndef SIM_HOSTED_PROTOCOLS_SLOT_H
#define SIM_HOSTED_PROTOCOLS_SLOT_H

#include "sim/hosted/attempts/driver.h"

extern const struct engine_protocol slot_protocol;

/* Before a request is handed to the engine. */
void slot_see_request(struct hosted_operator *op, const struct port_envelope *request);

#endif
