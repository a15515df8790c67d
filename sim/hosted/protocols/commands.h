/* Sends an operator's commands, and makes the tape's choices for each. */
#ifndef SIM_HOSTED_PROTOCOLS_COMMANDS_H
#define SIM_HOSTED_PROTOCOLS_COMMANDS_H

#include "sim/hosted/attempts/driver.h"

/* Takes over the arguments. `shown` is the call as traces name it, or NULL. */
void commands_call(struct hosted_operator *op,
                   enum operator_call call,
                   json_t *arguments,
                   const char *shown_or_null);

/* Send a command that is no call of the sink. Takes over the keys. */
void commands_send(struct hosted_operator *op, const char *name, json_t *keys);

/* In ms since 1970. */
json_int_t commands_timestamp(nanos event_time);

#endif
