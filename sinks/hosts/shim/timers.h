/* Timer descriptors on the virtual clock. Call both functions with the scheduler's lock held. */
#ifndef SINKS_HOSTS_SHIM_TIMERS_H
#define SINKS_HOSTS_SHIM_TIMERS_H

#include <stdint.h>

/* Return the earliest deadline, or SHIM_NEVER. */
int64_t timers_next_deadline(void);

/* Make the timer with that deadline readable. The deadline must have passed. */
void timers_fire_next(void);

#endif
