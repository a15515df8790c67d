/* Chooses where a program stops for a step of its run. A program does not run at a step, but between steps, when
 * something has been given to it. So it stops just after that input.
 *
 * For example, if the step is an error response, the program stops where it begins to handle that. If the step is
 * the acknowledgement of a message, it stops where it got the message or the response to its write. */
#ifndef SIM_CLI_DEBUG_STEP_H
#define SIM_CLI_DEBUG_STEP_H

#include "reports/story/facts/chain.h"
#include "sim/process/debugger/debugger.h"

/* With a chain, an input that concerns its record is preferred to a later one that does not. */
struct debugger_stop
debug_step_stop(const struct traced_run *run, uint32_t step, const struct chain *chain_or_null);

#endif
