/* The timers of a silent process are rounded up to a grid that keeps widening. A timeout that counts
 * ticks, as that of Node's fetch does, would then never expire. So the grid stays narrow wherever the
 * process could be blamed for waiting. */
#ifndef SIM_PROCESS_DRIVER_TIMER_GRID_H
#define SIM_PROCESS_DRIVER_TIMER_GRID_H

#include "sim/core/engine/delay.h"
#include "sim/core/link/silence.h"

#define TIMER_GRID_NARROW MS(128)

static inline nanos timer_grid_narrow(nanos grid)
{
    return grid < TIMER_GRID_NARROW ? grid : TIMER_GRID_NARROW;
}

/* Whether a timer that is due then may be what ends a call without a response. */
static inline bool timer_may_end_silence(const struct world *world, nanos due)
{
    const nanos since = silence_since(world);
    return since != TIME_NEVER && due < nanos_add(since, 2 * SILENCE_EXCUSED);
}

/* An idle client may ping or reconnect for ever, as those of Spanner and Pub/Sub do. That sends no request,
 * so a long delay could not hold it back, and each time would make the grid narrow again. */
static inline bool timer_grid_ignores_pings(const struct world *world, nanos now)
{
    const struct delay *delay = delay_of(world);
    return delay->phase == DELAY_ACTIVE && now >= delay->begin + HOURS(1);
}

#endif
