/* The child's wall clock within a run. */
#ifndef SIM_HOSTED_EXCHANGE_WALL_CLOCK_H
#define SIM_HOSTED_EXCHANGE_WALL_CLOCK_H

#include "sim/hosted/attempts/driver.h"

/* Before an operator's step: follow the engine's clock, and let time pass if a row is written. */
void wall_clock_update(struct hosted_operator *op, const struct sink_event *event);

/* Let the tape give a committer that runs apart from its writer a clock of its own. */
void wall_clock_extend_open(const struct hosted_operator *op, json_t *command);

#endif
