#include "sim/check/windows/curve.h"

#include <string.h>

#define PRECISION   100u
#define STEPS_CHEAP 8u

/* If a few more steps let a running job renew what it has staged, they save a second search. */
static uint32_t steps_for(const struct curve *curve, const struct delay_config *delay)
{
    const nanos lifetime = curve_just_below(curve->job->limits.staged_rows);
    const bool can_renew =
        lifetime != 0 && delay->kind != DELAY_OUTAGE && delay->kind != DELAY_LOST_RESPONSES;
    const uint64_t needed = can_renew ? delay->length / lifetime + 1 : 0;
    return needed > curve->steps && needed <= STEPS_CHEAP ? (uint32_t)needed : curve->steps;
}

static struct window_trial trial_of(const struct curve *curve, uint32_t index_of_case, nanos value)
{
    struct window_trial trial = {
        .delay = curve->cases[index_of_case], .path_or_null = curve->path_or_null, .value = value};
    trial.delay.steps = curve->steps;
    if (curve->path_or_null == NULL) {
        trial.delay.length = value;
        trial.delay.steps = steps_for(curve, &trial.delay);
    } else if (trial.delay.length == 0) {
        trial.delay.length = nanos_sub(curve_just_below(value), curve->job->duration) + MS(1);
    }
    return trial;
}

struct window_trial curve_trial(const struct curve *curve, uint32_t index)
{
    return trial_of(curve, curve->points[index].worst, curve->points[index].value);
}

/* In a bisection, a case that has one outcome on both sides is taken to have it in between. */
static void insert(struct curve *curve, uint32_t index, nanos value, bool is_bisection)
{
    CHECK(curve->count < CURVE_POINTS_MAX);
    struct curve_point *point = &curve->points[index];
    memmove(point + 1, point, (curve->count - index) * sizeof *point);
    curve->count++;
    *point = (struct curve_point){.value = value};
    struct window_trial trials[CURVE_CASES_MAX] = {0};
    struct window_run runs[CURVE_CASES_MAX];
    uint32_t cases[CURVE_CASES_MAX];
    uint32_t count = 0;
    for (uint32_t i = 0; i < curve->case_count; i++) {
        if (is_bisection && point[-1].runs[i].outcome == point[1].runs[i].outcome) {
            point->runs[i] = point[-1].runs[i];
        } else {
            cases[count] = i;
            trials[count++] = trial_of(curve, i, value);
        }
    }
    window_job_run(curve->job, trials, count, runs);
    for (uint32_t i = 0; i < count; i++) {
        point->runs[cases[i]] = runs[i];
    }
    for (uint32_t i = 1; i < curve->case_count; i++) {
        point->worst =
            point->runs[i].outcome > point->runs[point->worst].outcome ? i : point->worst;
    }
}

enum window_outcome curve_probe(struct curve *curve, nanos value)
{
    uint32_t index = 0;
    while (index < curve->count && curve->points[index].value < value) {
        index++;
    }
    if (index == curve->count || curve->points[index].value != value) {
        insert(curve, index, value, false);
    }
    return curve_outcome(curve, index);
}

bool curve_worsens(const struct curve *curve, uint32_t index)
{
    bool worsens = window_is_unsafe(curve_outcome(curve, index));
    for (uint32_t i = 0; i < index; i++) {
        worsens &= curve_outcome(curve, i) < curve_outcome(curve, index);
    }
    return worsens;
}

/* Hints only save runs, so one that does not fit is left out. */
static void add_hint(struct curve_hints *hints, nanos value)
{
    if (hints->count < ARRAY_COUNT(hints->values)) {
        hints->values[hints->count++] = value;
    }
}

void curve_hint_around(struct curve_hints *hints, nanos value)
{
    add_hint(hints, curve_just_above(value));
    add_hint(hints, curve_just_below(value));
}

/* The latest hint that is clear of both ends; else about the geometric mean, in whole seconds if it is long. */
static nanos middle_of(const struct curve_hints *hints, nanos low, nanos high)
{
    for (uint32_t i = hints->count; i > 0; i--) {
        const nanos hint = hints->values[i - 1];
        if (hint > curve_just_above(low) && hint < curve_just_below(high)) {
            return hint;
        }
    }
    while (high / 4 >= low) {
        high /= 2;
        low *= 2;
    }
    const nanos middle = low + (high - low) / 2;
    return middle - middle % (middle > MINUTES(5) ? SECONDS(1) : MS(1));
}

static bool has_verdict(enum window_outcome outcome)
{
    return outcome == WINDOW_SAFE || window_is_unsafe(outcome);
}

nanos curve_judged_below(const struct curve *curve, uint32_t index)
{
    while (index > 0 && curve_outcome(curve, index - 1) == WINDOW_UNKNOWN) {
        index--;
    }
    return index == 0 ? 0 : curve->points[index - 1].value;
}

/* Harm that shows above a run which cost too much may begin far below it, where runs are cheaper. */
static bool may_hide_limit(const struct curve *curve, uint32_t index)
{
    uint32_t next = index;
    while (next < curve->count && curve_outcome(curve, next) == WINDOW_UNKNOWN) {
        next++;
    }
    return next > index && next < curve->count && curve_worsens(curve, next);
}

void curve_bisect(struct curve *curve, struct curve_hints *hints, bool at_every_change)
{
    for (uint32_t i = 1; i < curve->count && curve->count < CURVE_POINTS_MAX;) {
        const enum window_outcome before = curve_outcome(curve, i - 1);
        const enum window_outcome after = curve_outcome(curve, i);
        const nanos low = curve->points[i - 1].value;
        const nanos high = curve->points[i].value;
        if (has_verdict(before) && low >= MS(1) && high / 2 > low && may_hide_limit(curve, i)) {
            static const struct curve_hints none = {0};
            insert(curve, i, middle_of(&none, low, high), false);
        } else if (before == after || !has_verdict(before) || !has_verdict(after) ||
                   (!at_every_change && !curve_worsens(curve, i))) {
            i++;
        } else if (high - low > low / PRECISION + MS(2)) {
            insert(curve, i, middle_of(hints, low, high), true);
        } else {
            add_hint(hints, high);
            add_hint(hints, low);
            i++;
        }
    }
}
