/* Fails the steps that a sink takes on its own machine, such as opening a file or a serializer. They
 * count as the fault `memory`, which is the lack of a local resource. */
#ifndef SIM_HOSTED_EXCHANGE_LOCAL_STEPS_H
#define SIM_HOSTED_EXCHANGE_LOCAL_STEPS_H

#include "sim/hosted/attempts/driver.h"

/* Have the host ask before each such step of an operator, if one may fail in this run. */
void local_steps_extend_open(const struct hosted_operator *op, json_t *command);

/* Answer the reply `local_step`. Its thread waits for that, even after a crash. */
void local_steps_hear(struct hosted_operator *op, json_t *reply);

#endif
