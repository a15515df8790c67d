/* Puts what a worker prints, and its calls of clients, beside the journal, in the order in which it did them.
 * See reports/story/journal/actions.h. */
#ifndef SIM_WORKER_PROGRAM_ACTIONS_H
#define SIM_WORKER_PROGRAM_ACTIONS_H

#include <stdint.h>

struct instance;

/* Call after its process has run, and after the call log has got the calls from `first_call` on. */
void program_actions_read(struct instance *instance, uint32_t first_call);

#endif
