/* The places for a time in a sample: {time}, or {time:FORMAT}. Each message gets the time at which it is
 * published there, so that event time moves.
 *
 * When a file is read, each place is replaced by a stand-in, which is one fixed instant in the place's format. A
 * sample is then valid JSON, or fits its schema, wherever a real message would. */
#ifndef SCENARIOS_READ_WORKERS_SAMPLE_TIMES_H
#define SCENARIOS_READ_WORKERS_SAMPLE_TIMES_H

#include "sim/os/text.h"
#include "sinks/base/units.h"

#define SAMPLE_TIMES_MAX 8u

/* Zeroed, it has no places. */
struct sample_times {
    struct sample_time {
        struct bytes place;
        struct bytes stand_in;
    } items[SAMPLE_TIMES_MAX]; /* the longest stand-in first, since it may contain another */
    uint32_t count;
};

/* Replace the places in *text by their stand-ins, and add them to *times. Returns NULL; or the problem, and
 * *text is then what precedes that place. */
const char *
sample_times_mark(struct text_pool *pool, struct sample_times *times, struct bytes *text);

/* The text with a time since 1970 for each stand-in. */
struct bytes sample_times_fill(struct text_pool *pool,
                               const struct sample_times *times,
                               struct bytes text,
                               nanos time);

/* The text as the user wrote it. */
struct bytes
sample_times_show(struct text_pool *pool, const struct sample_times *times, struct bytes text);

/* The text with `true` for each stand-in, which is JSON inside and outside a string, and tells nothing. */
struct bytes
sample_times_blank(struct text_pool *pool, const struct sample_times *times, struct bytes text);

/* A value that looks like a time, and the place that would take its format. */
struct fixed_time {
    struct bytes value; /* empty: there is none */
    const char *place;
};

struct fixed_time sample_times_find_fixed(struct bytes sample);

#endif
