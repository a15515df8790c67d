/* The child's wall clock within a run.
 *
 * In some runs the wall clock starts up to a minute ahead of true time or behind it, and it gets
 * another error at each restart. It can also jump by up to a minute. Runs begin at midnight on New
 * Year's Day (UTC), so a restart can bring another date. A committer that is not chained to its
 * writer has a clock with an error of its own. `--set engine.clock_offset=10m` and `--set
 * engine.clock_jump=10m` change these bounds. */
#ifndef SIM_HOSTED_EXCHANGE_WALL_CLOCK_H
#define SIM_HOSTED_EXCHANGE_WALL_CLOCK_H

#include "sim/hosted/attempts/driver.h"

/* Before an operator's step: follow the engine's clock, and let time pass if a row is written. */
void wall_clock_update(struct hosted_operator *op, const struct sink_event *event);

/* Let the tape give a committer that runs apart from its writer a clock of its own. */
void wall_clock_extend_open(const struct hosted_operator *op, json_t *command);

#endif
