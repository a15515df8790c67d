/* What the trial runs show about a worker's calls to APIs, beyond their requests. */
#ifndef SIM_WORKER_APIS_MEANINGS_H
#define SIM_WORKER_APIS_MEANINGS_H

#include "sim/worker/learning/state.h"

/* Find the calls whose declared response speaks against their method: a write without a key whose response
 * shapes what the worker stores, and a GET with a message in its query whose response does not. True if there is
 * a new one, so that the trial must be repeated. */
bool api_meanings_find_look_ups(struct learning *learning);

/* Once the reference is made: forbid repeats of the calls that have an idempotency key, and ask about those of
 * the others. The key shows that the call is meant to take effect once, whatever the guarantee. */
void api_meanings_judge_repeats(struct learning *learning);

#endif
