/* Lets the child run, and moves its clock. A round lasts until all its threads are blocked.
 *
 * One thread runs at a time, and the seed picks the next one. A thread can be preempted in the
 * sink's own code. In Python that can happen before any statement. In Java it can happen before a
 * write to a field, a `synchronized` block, or a call to `java.util`. Parallel streams run on their
 * caller's thread. */
#ifndef SIM_HOSTED_EXCHANGE_ROUNDS_H
#define SIM_HOSTED_EXCHANGE_ROUNDS_H

#include "sim/hosted/attempts/driver.h"

/* The time that threads and timers get to end by themselves. */
#define ROUNDS_DRAIN_TIME HOURS(1)

/* Let the child run at this time until it has nothing more to say, and wake the operators that have
 * news, but for the one that is stepping. */
void rounds_settle(struct hosted *hosted, nanos now, struct hosted_operator *stepping_or_null);

/* Let it run up to the time of the next event, or until an operator has news. False if the run's delay
 * cannot go on. */
bool rounds_advance(struct hosted *hosted, nanos due);

/* Let it run for a span of time without the engine. No attempt may be live. */
void rounds_run_down(struct hosted *hosted, nanos span);

/* When the child must run next, in the run's time. */
nanos rounds_next_deadline(const struct hosted *hosted);

#endif
