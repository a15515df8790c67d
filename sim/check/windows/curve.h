/* The outcome as a function of one duration. At each point several cases run, such as a crash at each
 * moment of the commit cycle, and the worst counts. The function need not be monotonic, so the caller
 * probes it first, and bisects between unequal neighbours afterwards. */
#ifndef SIM_CHECK_WINDOWS_CURVE_H
#define SIM_CHECK_WINDOWS_CURVE_H

#include "sim/check/windows/job.h"

#define CURVE_CASES_MAX  4u
#define CURVE_POINTS_MAX 192u

struct curve_point {
    nanos value;
    uint32_t worst; /* index of the case */
    struct window_run runs[CURVE_CASES_MAX];
};

struct curve {
    /* set before the first probe */
    struct window_job *job;
    const char *path_or_null; /* the setting that varies; NULL: the length of the delay */
    struct delay_config
        cases[CURVE_CASES_MAX]; /* with a path, a length of 0 is just below its value */
    uint32_t case_count;
    uint32_t steps; /* of each delay */
    /* read */
    struct curve_point points[CURVE_POINTS_MAX]; /* ascending */
    uint32_t count;
};

/* Values near which a change is likely, such as those at which another curve has one. */
struct curve_hints {
    nanos values[CURVE_POINTS_MAX];
    uint32_t count;
};

/* The two differ by less than the precision of a bisection, which is 1 %. */
static inline nanos curve_just_below(nanos value)
{
    return value - value / 240;
}

static inline nanos curve_just_above(nanos value)
{
    return nanos_add(value, value / 240);
}

static inline const struct window_run *curve_run(const struct curve *curve, uint32_t index)
{
    return &curve->points[index].runs[curve->points[index].worst];
}

static inline enum window_outcome curve_outcome(const struct curve *curve, uint32_t index)
{
    return curve_run(curve, index)->outcome;
}

/* The worst case of a point. */
struct window_trial curve_trial(const struct curve *curve, uint32_t index);

/* Add a point, unless it is there. */
enum window_outcome curve_probe(struct curve *curve, nanos value);

/* Whether a point is unsafe, and worse than all before it. */
bool curve_worsens(const struct curve *curve, uint32_t index);

/* The value of the nearest point below this one that did not cost too much, or 0. */
nanos curve_judged_below(const struct curve *curve, uint32_t index);

/* Bisect below each point that worsens, or at every change. The results join the hints. */
void curve_bisect(struct curve *curve, struct curve_hints *hints, bool at_every_change);

void curve_hint_around(struct curve_hints *hints, nanos value);

#endif
