/* Whether a series of counts keeps growing. A pool grows too, but stops once it is full. */
#ifndef SIM_HOSTED_OBSERVERS_LEAK_TREND_H
#define SIM_HOSTED_OBSERVERS_LEAK_TREND_H

#include <stdbool.h>
#include <stdint.h>

#define LEAKS_RISES 8 /* intervals that a trend needs */

/* Zeroed, it has no count. */
struct leak_trend {
    uint32_t length;   /* read */
    bool has_levelled; /* read: it has paused for so long that it is no leak */
    /* private */
    int64_t first;
    int64_t highest;
    uint32_t pause; /* counts since the highest */
};

void leak_trend_add(struct leak_trend *trend, int64_t count);

/* True if it has grown over LEAKS_RISES intervals, with only short pauses, and its last count is the
 * highest. */
bool leak_trend_is_leak(const struct leak_trend *trend);

/* True if its first three intervals have added more than any static pool would hold. */
bool leak_trend_is_steep(const struct leak_trend *trend);

#endif
