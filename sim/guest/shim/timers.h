/* Timer descriptors and the alarm, on the virtual clock. Call with the scheduler's lock held. */
#ifndef SIM_GUEST_SHIM_TIMERS_H
#define SIM_GUEST_SHIM_TIMERS_H

#include <stdint.h>

/* Return the earliest deadline, or SHIM_NEVER. */
int64_t timers_next_deadline(void);

/* Fire the timer with that deadline. The deadline must have passed. */
void timers_fire_next(void);

/* In the child of a fork, leave the timers to the parent. */
void timers_reset(void);

#endif
