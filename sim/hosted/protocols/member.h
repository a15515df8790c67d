/* Version 3 of the host protocol (sim/guest/PROTOCOL.md). An operator is a worker of
 * Kafka Connect with one task, whose consumer is a member of the engine's group. */
#ifndef SIM_HOSTED_PROTOCOLS_MEMBER_H
#define SIM_HOSTED_PROTOCOLS_MEMBER_H

#include "sim/process/child/engine.h"

extern const struct engine_protocol member_protocol;

#endif
