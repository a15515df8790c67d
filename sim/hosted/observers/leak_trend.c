#include "sim/hosted/observers/leak_trend.h"

#define PAUSE_MAX       2u
#define GROWTH_MIN      (LEAKS_RISES - (int64_t)PAUSE_MAX)
#define STEEP_INTERVALS 3u
#define STEEP_GROWTH    200

void leak_trend_add(struct leak_trend *trend, int64_t count)
{
    const bool rises = trend->length == 0 || count > trend->highest;
    trend->first = trend->length == 0 ? count : trend->first;
    trend->highest = rises ? count : trend->highest;
    trend->pause = rises ? 0 : trend->pause + 1;
    trend->has_levelled |= trend->pause > PAUSE_MAX;
    trend->length++;
}

static bool is_rising(const struct leak_trend *trend)
{
    return !trend->has_levelled && trend->pause == 0;
}

bool leak_trend_is_leak(const struct leak_trend *trend)
{
    return is_rising(trend) && trend->length > LEAKS_RISES &&
           trend->highest - trend->first >= GROWTH_MIN;
}

bool leak_trend_is_steep(const struct leak_trend *trend)
{
    return is_rising(trend) && trend->length == STEEP_INTERVALS + 1 &&
           trend->highest - trend->first > STEEP_GROWTH;
}
