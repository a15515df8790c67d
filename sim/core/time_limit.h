/* The expiries and timeouts that a run has met. A model notes one when a request creates something
 * that is subject to it. Recovery windows are probed around them, and explained by them. */
#ifndef SIM_CORE_TIME_LIMIT_H
#define SIM_CORE_TIME_LIMIT_H

#include "sinks/base/units.h"

#include <stdbool.h>

enum time_limit {
    TIME_LIMIT_NONE = 0,
#define TIME_LIMIT(id, name, setting, flag) TIME_LIMIT_##id,
#include "sim/core/time_limits.def"
#undef TIME_LIMIT
    TIME_LIMIT_COUNT,
};

struct time_limits {
    nanos lengths[TIME_LIMIT_COUNT]; /* the shortest of each; 0: not met */
    nanos staged_rows;               /* the shortest that destroys what a writer has staged */
};

static inline bool time_limit_is_expiry(enum time_limit limit)
{
    return limit != TIME_LIMIT_NONE && limit < TIME_LIMIT_SESSION;
}

/* The program has chosen these itself, whereas it can only live with those of a service. */
static inline bool time_limit_is_own(enum time_limit limit)
{
    return limit == TIME_LIMIT_STATE || limit == TIME_LIMIT_REDIS_KEY;
}

/* Here and below, a length of 0 is no limit. */
static inline nanos time_limit_shorter(nanos one, nanos other)
{
    return one == 0 || (other != 0 && other < one) ? other : one;
}

static inline void time_limits_note(struct time_limits *limits, enum time_limit limit, nanos length)
{
    limits->lengths[limit] = time_limit_shorter(limits->lengths[limit], length);
}

#endif
