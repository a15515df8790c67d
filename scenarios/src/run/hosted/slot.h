/* Version 2 of the host protocol (docs/flink-tasks.md), in which an operator is a slot of Flink's own
 * tasks. sim/engine/slot.h is the engine's side. */
#ifndef SCENARIOS_SRC_RUN_HOSTED_SLOT_H
#define SCENARIOS_SRC_RUN_HOSTED_SLOT_H

#include "scenarios/src/run/hosted/driver.h"

/* Send the command for an event. False if a slot takes this event as a writer does. */
bool slot_tell(struct hosted_operator *op,
               const struct sink_event *event,
               struct sink_effects *effects);

/* Add the keys that a command has only in this version. */
void slot_extend(const struct hosted_operator *op, enum operator_call call, json_t *command);

/* Act on a reply that only this version has. The step must have no effects yet. False if the step
 * must end here, so that a crash can follow. */
bool slot_hear(struct hosted_operator *op, json_t *reply);

/* Tell traces which of the slot's operators makes the next calls and requests. */
void slot_name_sender(const struct hosted_operator *op, const char *sender_or_null);

/* The sender of a reply, or that of a request, as a text that lasts for the run. NULL if it has none, or
 * the run is not traced. */
const char *slot_sender(const struct hosted_operator *op, struct bytes name);

/* Before a request is handed to the engine. */
void slot_see_request(struct hosted_operator *op, const struct port_envelope *request);

#endif
