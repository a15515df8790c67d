#include "sim/check/windows/windows.h"

#include "scenarios/read/contracts/descriptor.h"
#include "sim/check/windows/margins.h"
#include "sim/check/windows/source_bound.h"

#define SHORTEST     SECONDS(1)
#define LONGEST      DAYS(45)
#define DEAR_LONGEST HOURS(6) /* in a quick search, if the longest delay costs too much */

#define STEPS_FIRST    2u
#define STEPS_FACTOR   4u
#define STEPS_QUICK    8u
#define STEPS_THOROUGH 128u

#define SPREAD_QUICK    48u /* between the probes of downtime */
#define SPREAD_THOROUGH 6u

/* A crash before a checkpoint completes repeats the oldest commit. One after it delays a first commit
 * for longest. One at the next write leaves a commit half done. */
static const struct {
    uint32_t count;
    struct delay_config cases[CURVE_CASES_MAX];
} plans[WINDOW_COUNT] = {
    {3,
     {{.kind = DELAY_DOWNTIME, .moment = DELAY_BEFORE_COMMIT},
      {.kind = DELAY_DOWNTIME, .moment = DELAY_BEFORE_CHECKPOINT},
      {.kind = DELAY_DOWNTIME, .moment = DELAY_IN_COMMIT}}},
    {4,
     {{.kind = DELAY_OUTAGE, .moment = DELAY_BEFORE_COMMIT},
      {.kind = DELAY_OUTAGE, .moment = DELAY_AT_BARRIER},
      {.kind = DELAY_LOST_RESPONSES, .moment = DELAY_BEFORE_COMMIT},
      {.kind = DELAY_OUTAGE, .moment = DELAY_IN_COMMIT}}},
    {1, {{.kind = DELAY_SLOW_CHECKPOINT, .moment = DELAY_BEFORE_CHECKPOINT}}},
    {1, {{.kind = DELAY_RESTART_LOOP, .moment = DELAY_BEFORE_CHECKPOINT}}},
    {1, {{.kind = DELAY_IDLE}}},
};

struct window_search {
    struct windows *windows;
    struct curve_hints hints;
    nanos required;
    bool is_thorough;
    bool is_frugal; /* each run is dear, so it looks only where something is known to expire */
};

/* --- probes ------------------------------------------------------------------------------------ */

static nanos least_unknown(const struct curve *curve)
{
    for (uint32_t i = 0; i < curve->count; i++) {
        if (curve_outcome(curve, i) == WINDOW_UNKNOWN) {
            return curve->points[i].value;
        }
    }
    return TIME_NEVER;
}

static void
probe_within_range(const struct window_search *search, struct curve *curve, nanos length)
{
    const nanos unknown = least_unknown(curve);
    const bool is_worth_it = unknown == TIME_NEVER || search->is_thorough ||
                             length <= DEAR_LONGEST || length <= search->required;
    if (length >= SHORTEST && length <= search->windows->longest && length < unknown &&
        is_worth_it) {
        (void)curve_probe(curve, length);
    }
}

/* Only the shortest of the program's own expiries is known. The last probe outlasts any other that matters. */
static void probe_expiries(const struct window_search *search, struct curve *curve)
{
    probe_within_range(search, curve, search->required);
    for (uint32_t limit = 1; time_limit_is_expiry(limit); limit++) {
        const nanos length = curve->job->limits.lengths[limit];
        if (length < WINDOW_SOURCE_KEEPS) {
            probe_within_range(search, curve, curve_just_above(length));
        }
        if (length > 0 && time_limit_is_own(limit)) {
            probe_within_range(search, curve, curve_just_below(WINDOW_SOURCE_KEEPS));
        }
    }
}

static void probe(const struct window_search *search, struct window *window)
{
    struct curve *curve = &window->curve;
    const nanos *lengths = curve->job->limits.lengths;
    curve->count = 0;
    window->applies = curve_probe(curve, SHORTEST) != WINDOW_NOT_REACHED;
    if (curve_outcome(curve, 0) != WINDOW_SAFE) {
        return;
    }
    if (search->is_frugal) {
        probe_expiries(search, curve);
        return;
    }
    const bool is_dear = curve_probe(curve, search->windows->longest) == WINDOW_UNKNOWN;
    /* Find how far runs are affordable, from below. */
    for (nanos length = HOURS(1); is_dear && length < least_unknown(curve);
         length *= SPREAD_THOROUGH) {
        probe_within_range(search, curve, length);
    }
    probe_within_range(search, curve, search->required);
    for (uint32_t limit = 1; limit <= TIME_LIMIT_RECOVERY_WINDOW; limit++) {
        probe_within_range(search, curve, curve_just_above(lengths[limit]));
    }
    /* A checkpoint that just completes can do harm that one which times out does not. A job that a timeout
     * stops restarts for the rest of the delay, so a bisection from above would be dear. */
    if (window->kind == DELAY_SLOW_CHECKPOINT) {
        probe_within_range(search, curve, curve_just_above(lengths[TIME_LIMIT_CHECKPOINT]));
        probe_within_range(
            search,
            curve,
            nanos_sub(curve_just_below(lengths[TIME_LIMIT_CHECKPOINT]), curve->job->duration));
    }
    if (search->is_thorough || window->kind == DELAY_DOWNTIME) {
        const uint32_t spread = search->is_thorough ? SPREAD_THOROUGH : SPREAD_QUICK;
        for (nanos length = search->is_thorough ? SECONDS(50) : MINUTES(15);
             length < search->windows->longest;
             length *= spread) {
            probe_within_range(search, curve, length);
        }
    }
}

/* Rows are up to two intervals old when a delay begins. */
static void hint_at_limits(struct window_search *search)
{
    const struct window_job *job = &search->windows->job;
    for (uint32_t limit = 1; limit <= TIME_LIMIT_RECOVERY_WINDOW; limit++) {
        const nanos length = job->limits.lengths[limit];
        const nanos age = job->interval + job->duration;
        if (length > age) {
            curve_hint_around(&search->hints, nanos_sub(length - age, job->interval));
            curve_hint_around(&search->hints, age < length / 1000 ? length : length - age);
        }
    }
}

static bool is_no_worse_than_downtime(const struct window_search *search,
                                      const struct curve *curve,
                                      uint32_t index)
{
    const struct curve *downtime = &search->windows->items[0].curve;
    bool is = false;
    for (uint32_t i = 0;
         i < downtime->count && downtime->points[i].value <= curve->points[index].value;
         i++) {
        is |= curve_outcome(downtime, i) == curve_outcome(curve, index);
    }
    return is;
}

static bool improves_with_finer_steps(const struct curve *curve, uint32_t index)
{
    struct window_trial trial = curve_trial(curve, index);
    struct window_run run;
    trial.delay.steps *= STEPS_FACTOR;
    window_job_run(curve->job, &trial, 1, &run);
    if (run.outcome < curve_outcome(curve, index)) {
        trial.delay.length += trial.delay.length / 16;
        window_job_run(curve->job, &trial, 1, &run);
    }
    return run.outcome < curve_outcome(curve, index);
}

/* Between steps a job renews nothing and gives up on nothing, which can itself do harm. Returns the
 * first limit that finer steps remove, or curve->count. */
static uint32_t first_artefact(const struct window_search *search, const struct window *window)
{
    const struct curve *curve = &window->curve;
    for (uint32_t i = 1; i < curve->count && window->kind != DELAY_DOWNTIME; i++) {
        const bool is_plain =
            window->kind == DELAY_OUTAGE && is_no_worse_than_downtime(search, curve, i);
        if (curve_worsens(curve, i) && !is_plain && improves_with_finer_steps(curve, i)) {
            return i;
        }
    }
    return curve->count;
}

static void trace_curve(struct window_search *search, struct window *window)
{
    struct curve *curve = &window->curve;
    for (curve->steps = STEPS_FIRST;; curve->steps *= STEPS_FACTOR) {
        probe(search, window);
        if (least_unknown(curve) <= search->required && curve->steps < STEPS_QUICK) {
            continue; /* finer steps may cost more */
        }
        if (search->hints.count == 0) {
            hint_at_limits(search);
        }
        curve_bisect(curve, &search->hints, false);
        const uint32_t artefact = first_artefact(search, window);
        if (artefact == curve->count) {
            curve_bisect(curve, &search->hints, search->is_thorough);
            return;
        }
        curve->count = artefact;
        const bool must_go_on =
            search->is_thorough || curve->points[curve->count - 1].value < search->required;
        if (curve->steps >= (must_go_on ? STEPS_THOROUGH : STEPS_QUICK)) {
            return;
        }
    }
}

/* --- limits ------------------------------------------------------------------------------------ */

/* At-least-once does not rest on what a service remembers, only on what it holds. */
static bool
rests_on(const struct window_job *job, const struct window_run *run, enum time_limit limit)
{
    return time_limit_is_expiry(limit) && run->limits.lengths[limit] != 0 &&
           (job->generator->settings.sink->guarantee > SINK_AT_LEAST_ONCE ||
            time_limit_is_own(limit) || run->limits.lengths[limit] == run->limits.staged_rows);
}

/* The shortest expiry from `least` on that has passed in a run. */
static enum time_limit
expiry_of(const struct window_job *job, const struct window_run *run, nanos least, nanos age)
{
    enum time_limit found = TIME_LIMIT_NONE;
    const nanos *lengths = run->limits.lengths;
    for (uint32_t limit = 1; limit < TIME_LIMIT_COUNT; limit++) {
        if (rests_on(job, run, limit) && lengths[limit] >= least && lengths[limit] <= age &&
            (found == TIME_LIMIT_NONE || lengths[limit] < lengths[found])) {
            found = limit;
        }
    }
    return found;
}

/* Only the shortest of each kind is known, so a longer one may be what has done the harm. */
static bool has_own_expiry_passed(const struct window_run *run, nanos age)
{
    bool has = false;
    for (uint32_t limit = 1; limit < TIME_LIMIT_COUNT; limit++) {
        const nanos length = run->limits.lengths[limit];
        has |= time_limit_is_own(limit) && length != 0 && length <= age;
    }
    return has;
}

static struct window_limit limit_at(const struct window_search *search,
                                    const struct curve *curve,
                                    struct window_trial trial,
                                    const struct window_run *run,
                                    nanos before)
{
    const struct window_job *job = curve->job;
    const nanos length = trial.delay.length;
    /* A stuck run ends long after its harm. */
    const nanos slack = 4 * (job->interval + job->duration + job->restart) + MINUTES(10);
    const nanos age = run->ended_at < length + slack ? run->ended_at : length + slack;
    const nanos least = nanos_sub(length - length / 32, slack);
    const nanos declared = job->limits.lengths[TIME_LIMIT_RECOVERY_WINDOW];
    const bool is_declared_stop =
        run->outcome == WINDOW_STOPS && !run->has_violation && declared >= least && declared != 0;
    struct window_limit limit = {
        .before = before,
        .outcome = run->outcome,
        .trial = trial,
        .cause = is_declared_stop ? TIME_LIMIT_RECOVERY_WINDOW : expiry_of(job, run, least, age),
    };
    limit.trial.must_finish = !run->has_violation;
    if (length == curve->points[0].value) {
        limit.fault = run->has_violation || limit.cause != TIME_LIMIT_NONE ? WINDOW_FAULT_ALWAYS
                                                                           : WINDOW_FAULT_NONE;
    } else if (run->has_violation && job->generator->simplest->config.facts.declared_window != 0) {
        limit.fault = WINDOW_FAULT_DECLARED;
    } else if (run->has_violation && search->required == 0 && has_own_expiry_passed(run, age) &&
               (limit.cause == TIME_LIMIT_NONE || time_limit_is_own(limit.cause))) {
        limit.fault = WINDOW_FAULT_OWN_EXPIRY;
    } else if (run->has_violation && expiry_of(job, run, 0, age) == TIME_LIMIT_NONE) {
        const struct window *downtime = &search->windows->items[0];
        const bool comes_with_age =
            curve == &downtime->curve || downtime->limits[0].outcome == WINDOW_STOPS;
        limit.fault = run->outcome == WINDOW_STOPS && comes_with_age ? WINDOW_FAULT_UNDECLARED
                                                                     : WINDOW_FAULT_UNEXPLAINED;
    }
    if (limit.fault == WINDOW_FAULT_NONE && length <= search->required) {
        limit.fault = WINDOW_FAULT_TOO_SHORT;
    }
    return limit;
}

static void find_limits(const struct window_search *search, struct window *window)
{
    const struct curve *curve = &window->curve;
    for (uint32_t i = 0; i < curve->count && curve_outcome(curve, i) == WINDOW_SAFE; i++) {
        window->safe_up_to = curve->points[i].value;
    }
    for (uint32_t i = 0; i < curve->count; i++) {
        if (curve_worsens(curve, i)) {
            window->limits[window->limit_count++] = limit_at(search,
                                                             curve,
                                                             curve_trial(curve, i),
                                                             curve_run(curve, i),
                                                             curve_judged_below(curve, i));
        }
    }
}

/* Each limit of a window is later and worse than the one before. */
static void
add_breach(const struct window_search *search, struct window *window, struct margin_breach breach)
{
    struct window_limit limits[WINDOW_OUTCOME_COUNT + 1];
    uint32_t count = 0;
    if (!window_is_unsafe(breach.run.outcome)) {
        return;
    }
    for (uint32_t i = 0; i < window->limit_count && window->limits[i].before < breach.before; i++) {
        limits[count++] = window->limits[i];
    }
    limits[count] = limit_at(search, &window->curve, breach.trial, &breach.run, breach.before);
    for (count++; count <= window->limit_count; count++) {
        limits[count] = window->limits[count - 1];
    }
    window->limit_count = 0;
    for (uint32_t i = 0; i < count; i++) {
        if (i == 0 || limits[i].outcome > window->limits[window->limit_count - 1].outcome) {
            window->limits[window->limit_count++] = limits[i];
        }
    }
    window->safe_up_to = breach.before < window->safe_up_to ? breach.before : window->safe_up_to;
}

static void try_margins(const struct window_search *search, struct window *window)
{
    const struct window_job *job = window->curve.job;
    const struct window_run any = {.limits = job->limits};
    if (search->is_frugal) {
        return;
    }
    for (uint32_t limit = 1; limit < TIME_LIMIT_COUNT; limit++) {
        /* A store applies the program's own expiry by its own clock. */
        if (rests_on(job, &any, limit) && limit != TIME_LIMIT_REDIS_KEY) {
            add_breach(
                search, window, margins_at_expiry(&window->curve, any.limits.lengths[limit]));
        }
    }
    if (search->required > SHORTEST) {
        add_breach(search, window, margins_at_delay(&window->curve, search->required));
    }
}

struct windows *windows_begin(struct stages *stages, bool is_thorough)
{
    struct windows *windows = text_memory(&stages->generator->session->texts, 1, sizeof *windows);
    struct window_search *search =
        text_memory(&stages->generator->session->texts, 1, sizeof *search);
    windows->search = search;
    *search = (struct window_search){
        .windows = windows,
        .required = stages->generator->session->options->survive,
        .is_thorough = is_thorough,
        .is_frugal = !is_thorough &&
                     engine_descriptor_of(stages->generator->settings.sink)->has_dear_windows};
    window_job_init(&windows->job, stages);
    const nanos past_declared =
        curve_just_above(windows->job.limits.lengths[TIME_LIMIT_RECOVERY_WINDOW]);
    windows->longest = search->required > LONGEST ? search->required : LONGEST;
    windows->longest = past_declared > windows->longest ? past_declared : windows->longest;
    for (uint32_t i = 0; i < WINDOW_COUNT; i++) {
        struct window *window = &windows->items[i];
        window->kind = plans[i].cases[0].kind;
        window->curve.job = &windows->job;
        window->curve.case_count = plans[i].count;
        for (uint32_t k = 0; k < plans[i].count; k++) {
            window->curve.cases[k] = plans[i].cases[k];
        }
    }
    return windows;
}

const struct window *windows_measure_next(struct windows *windows)
{
    CHECK(windows->measured_count < WINDOW_COUNT);
    struct window *window = &windows->items[windows->measured_count++];
    if (window_job_lacks(&windows->job, window->kind)) {
        return window;
    }
    /* If one quick restart does harm, the other delays would only show when they cause one. */
    if (window == windows->items || !window_is_unsafe(curve_outcome(&windows->items[0].curve, 0))) {
        trace_curve(windows->search, window);
        find_limits(windows->search, window);
        try_margins(windows->search, window);
    }
    source_bound_apply(&windows->job, window);
    return window;
}

struct windows *windows_measure(struct stages *stages, bool is_thorough)
{
    struct windows *windows = windows_begin(stages, is_thorough);
    while (windows->measured_count < WINDOW_COUNT) {
        (void)windows_measure_next(windows);
    }
    return windows;
}

bool windows_know_no_expiry(const struct windows *windows)
{
    return windows->search->is_frugal && windows->search->required == 0 &&
           windows->items[0].curve.count <= 1;
}

bool windows_fall_short_of(const struct windows *windows, nanos delay)
{
    /* Harm at the shortest delay ends the search, even if its finding is accepted. */
    bool do_fall_short =
        delay > SHORTEST && window_is_unsafe(curve_outcome(&windows->items[0].curve, 0));
    for (uint32_t i = 0; i < WINDOW_COUNT; i++) {
        const struct window *window = &windows->items[i];
        const bool has_shorter_limit =
            window->is_bound_by_source ||
            (window->limit_count > 0 && window->limits[0].trial.delay.length <= delay);
        do_fall_short |= (window->applies || window->kind == DELAY_DOWNTIME) &&
                         window->safe_up_to < delay && !has_shorter_limit;
    }
    return do_fall_short;
}
