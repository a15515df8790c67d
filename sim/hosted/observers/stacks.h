/* The stacks of the sink's blocked threads, for the report of a hang. */
#ifndef SIM_HOSTED_OBSERVERS_STACKS_H
#define SIM_HOSTED_OBSERVERS_STACKS_H

#include "sim/hosted/attempts/driver.h"

/* The host replies before it gets the commands that wait to be sent. */
void stacks_ask(struct hosted *hosted);
void stacks_keep(struct hosted *hosted, json_t *stacks);

/* Add the last ones to the trace, if the run has hung. */
void stacks_attach(struct hosted *hosted, const struct result *result);

#endif
