/* Shares a machine among runs in real time. Their programs mostly wait, so many runs can overlap. But a
 * program that waits for a processor must not look stalled. */
#ifndef SIM_WORKER_REAL_TIME_H
#define SIM_WORKER_REAL_TIME_H

#include "sinks/base/units.h"

/* How many runs may overlap. Call after the trial run, which shows how much memory one takes. */
uint32_t real_time_jobs(uint32_t processors);

/* Zero it to begin. */
struct real_time {
    nanos passed; /* on the run's clock, in this slice */
    nanos used;   /* processor time of the descendants when the slice began */
};

/* Sleep for a tick of the run's clock. After each tenth of a second, also wait until the descendants of
 * this process have nothing to do, or have had that much processor time. */
void real_time_pass(struct real_time *time, nanos tick);

#endif
