#include "sim/check/windows/margins.h"

#define PRECISION    SECONDS(1)
#define LEAD         MINUTES(5) /* longer than a few late requests take */
#define STEPS_FACTOR 4u

/* A clock that goes back makes old rows look young. One that goes ahead harms only a sink that gives
 * rows up, and that shows at a first commit. */
static const struct {
    enum delay_kind window;
    struct delay_config delay;
} cases[] = {
    {DELAY_DOWNTIME,
     {.kind = DELAY_DOWNTIME, .moment = DELAY_BEFORE_CHECKPOINT, .clocks = DELAY_CLOCKS_BACK}},
    {DELAY_DOWNTIME,
     {.kind = DELAY_DOWNTIME, .moment = DELAY_IN_COMMIT, .clocks = DELAY_CLOCKS_BACK}},
    {DELAY_DOWNTIME,
     {.kind = DELAY_DOWNTIME, .moment = DELAY_BEFORE_COMMIT, .clocks = DELAY_CLOCKS_BACK}},
    {DELAY_DOWNTIME,
     {.kind = DELAY_DOWNTIME, .moment = DELAY_BEFORE_COMMIT, .clocks = DELAY_CLOCKS_AHEAD}},
    {DELAY_OUTAGE,
     {.kind = DELAY_LOST_RESPONSES, .moment = DELAY_BEFORE_COMMIT, .clocks = DELAY_CLOCKS_BACK}},
};

struct search {
    struct window_job *job;
    struct delay_config delay;
    enum window_outcome known; /* only a worse outcome is news */
};

static struct margin_breach run_at(const struct search *search, nanos length)
{
    struct margin_breach point = {.trial.delay = search->delay};
    point.trial.delay.length = length > PRECISION ? length : PRECISION;
    window_job_run(search->job, &point.trial, 1, &point.run);
    return point;
}

static nanos length_of(const struct margin_breach *point)
{
    return point->trial.delay.length;
}

static bool is_news(const struct search *search, const struct margin_breach *point)
{
    return point->run.outcome > search->known && point->run.has_violation;
}

/* Between the delays at which a sink still sends and at which it has stopped, harm may last for only
 * a second. So the bisection follows what the sink does, until it meets harm. */
static struct margin_breach follow_sink(const struct search *search, nanos expiry)
{
    const struct window_job *job = search->job;
    struct margin_breach high = run_at(search, curve_just_above(expiry));
    if (high.run.outcome != WINDOW_SAFE && high.run.outcome != WINDOW_STOPS) {
        return high;
    }
    struct margin_breach low =
        run_at(search, nanos_sub(expiry, LEAD + 2 * (job->interval + job->duration)));
    while (
        !is_news(search, &low) && length_of(&high) > length_of(&low) + PRECISION &&
        (low.run.later_methods != high.run.later_methods || low.run.outcome != high.run.outcome)) {
        const nanos half = (length_of(&high) - length_of(&low)) / 2;
        const struct margin_breach middle = run_at(search, length_of(&low) + half - half % MS(1));
        const bool is_like_high = low.run.later_methods != high.run.later_methods
                                      ? middle.run.later_methods == high.run.later_methods
                                      : middle.run.outcome == high.run.outcome;
        *(is_like_high && !is_news(search, &middle) ? &high : &low) = middle;
    }
    return low;
}

/* Rule out harm that needs no long delay, which is for the other stages, or that comes from coarse
 * steps. Then find where it begins. */
static struct margin_breach confirm(struct search search, struct margin_breach found)
{
    struct margin_breach other = run_at(&search, PRECISION);
    if (is_news(&search, &other)) {
        return (struct margin_breach){0};
    }
    if (search.delay.kind != DELAY_DOWNTIME) {
        search.delay.steps *= STEPS_FACTOR;
        found = run_at(&search, length_of(&found));
        if (!is_news(&search, &found)) {
            return (struct margin_breach){0};
        }
    }
    struct search timely = search;
    timely.delay.has_late_requests = false;
    other = run_at(&timely, length_of(&found));
    if (is_news(&timely, &other)) {
        search = timely;
        found = other;
    }
    nanos low = PRECISION;
    while (low < curve_just_below(length_of(&found)) && length_of(&found) - low > PRECISION) {
        const nanos middle = low + (length_of(&found) - low) / 2;
        other = run_at(&search, middle - middle % MS(100));
        low = is_news(&search, &other) ? low : length_of(&other);
        found = is_news(&search, &other) ? other : found;
    }
    found.before = low;
    return found;
}

static struct margin_breach search_cases(const struct curve *curve, nanos length, bool is_expiry)
{
    struct search search = {.job = curve->job, .known = WINDOW_STOPS};
    const nanos reach = is_expiry ? curve_just_above(length) : length;
    bool is_judged = false;
    for (uint32_t i = 0; i < curve->count && curve->points[i].value <= reach; i++) {
        search.known =
            curve_outcome(curve, i) > search.known ? curve_outcome(curve, i) : search.known;
        is_judged = curve->points[i].value == reach && curve_outcome(curve, i) != WINDOW_UNKNOWN;
    }
    for (size_t i = 0; is_judged && search.known < WINDOW_LOSES && i < ARRAY_COUNT(cases); i++) {
        if (cases[i].window != curve->cases[0].kind) {
            continue;
        }
        search.delay = cases[i].delay;
        search.delay.steps = curve->steps;
        search.delay.has_late_requests = is_expiry && search.delay.clocks == DELAY_CLOCKS_BACK;
        struct margin_breach found =
            is_expiry ? follow_sink(&search, length) : run_at(&search, length);
        found = is_news(&search, &found) ? confirm(search, found) : found;
        if (is_news(&search, &found)) {
            return found;
        }
    }
    return (struct margin_breach){0};
}

struct margin_breach margins_at_expiry(const struct curve *curve, nanos expiry)
{
    return search_cases(curve, expiry, true);
}

struct margin_breach margins_at_delay(const struct curve *curve, nanos length)
{
    return search_cases(curve, length, false);
}
