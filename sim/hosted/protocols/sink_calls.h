/* Version 1 of the host protocol (sim/guest/PROTOCOL.md), in which each command is one call of a
 * writer or committer. A barrier is three calls, each in a step of its own, so that the journal shows
 * which requests each caused. */
#ifndef SIM_HOSTED_PROTOCOLS_SINK_CALLS_H
#define SIM_HOSTED_PROTOCOLS_SINK_CALLS_H

#include "sim/hosted/attempts/driver.h"

/* Turn an event into a command, or into a response on the operator's endpoint. */
void sink_calls_tell(struct hosted_operator *op, const struct sink_event *event);

void sink_calls_continue_barrier(struct hosted_operator *op, enum operator_call call);

#endif
