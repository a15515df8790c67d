/* How the check of a hosted sink spends the time of --for, and any check that of --time-limit. */
#ifndef SIM_SWEEP_TIME_BUDGET_H
#define SIM_SWEEP_TIME_BUDGET_H

#include "sim/os/progress.h"
#include "sinks/base/units.h"

/* Shrinking, or else repeating, gets this fraction of the sweep's time. */
#define TIME_BUDGET_RESERVE 10u

/* What is left of a duration, but at least half of it, so that a slow start still leaves runs. */
static inline nanos time_budget_left(nanos duration, uint64_t spent_ms)
{
    return MS(spent_ms) < duration / 2 ? duration - MS(spent_ms) : duration - duration / 2;
}

/* The sweep's part of what is left. */
static inline nanos time_budget_of_sweep(nanos left)
{
    return left - left / (TIME_BUDGET_RESERVE + 1);
}

/* 0 once the deadline has passed. A deadline of 0 is none, and gives UINT64_MAX. */
static inline uint64_t time_budget_ms_until(uint64_t deadline_ms)
{
    const uint64_t now_ms = wall_milliseconds();
    return deadline_ms == 0 ? UINT64_MAX : deadline_ms > now_ms ? deadline_ms - now_ms : 0;
}

#endif
