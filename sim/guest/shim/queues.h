/* The scheduler's threads that do not run, by what they wait for. A client may leave thousands of
 * threads blocked, so passing the turn must not visit them all. Call with the scheduler's lock. */
#ifndef SIM_GUEST_SHIM_QUEUES_H
#define SIM_GUEST_SHIM_QUEUES_H

#include "sim/guest/shim/scheduler.h"

/* Forget all threads, in the child of a fork. */
void queues_reset(void);

/* Move a thread to the queues of a state. Its wait and role must not change while it waits. */
void queues_set_state(struct thread *thread, enum thread_state state);

/* These return NULL if there is no such thread. */

/* The thread that has waited longest for an object. */
struct thread *queues_first_for(const void *object);
/* The application thread with the earliest deadline; of several, the one that has waited longest. */
struct thread *queues_first_timed(void);
/* The threads that wait for descriptors, in order of creation. NULL starts the walk. */
struct thread *queues_next_polling(const struct thread *previous);
/* The ready threads, in order of creation. NULL starts the walk. */
struct thread *queues_next_ready(const struct thread *previous);

#endif
