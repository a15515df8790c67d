/* What the trial runs show about a worker's calls to APIs, beyond their requests. */
#ifndef SIM_WORKER_APIS_MEANINGS_H
#define SIM_WORKER_APIS_MEANINGS_H

#include "sim/worker/learning/state.h"

/* Find the writes without a key whose declared response shapes what the worker stores, since they may be look-ups.
 * True if there is a new one, so that the trial must be repeated. */
bool api_meanings_find_look_ups(struct learning *learning);

/* Once the reference is made: find the idempotency keys, forbid repeats of the calls whose key follows the message,
 * and ask about those of the others. Such a key shows that the call is meant to take effect once, whatever the guarantee. */
void api_meanings_judge_repeats(struct learning *learning);

#endif
