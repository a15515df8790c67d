#include "sim/claims/timing/orderings.h"

#include "sim/check/windows/words.h"

#include <inttypes.h>
#include <string.h>

#define SPREAD        8u /* between probes */
#define STEPS         2u
#define PATIENT_STEPS 8u /* enough for an attempt to use up its retries */
#define FACTOR_MAX    64u
#define SHORT_CRASH   MS(1) /* the job is down for its restart delay */

/* What a run adds to a setting before it meets a limit. */
enum addend {
    ADDEND_NONE = 0,
    ADDEND_RESTART,
    ADDEND_INTERVAL,
};

struct knob {
    const char *name;
    const char *path;
    nanos value; /* the user's, or the default */
    nanos min;
    nanos max;
    enum addend addend;
    bool repeats;        /* several of it may fit before a limit */
    bool meets_timeouts; /* and not only expiries */
    uint32_t case_count;
    struct delay_config cases[CURVE_CASES_MAX];
};

struct search {
    struct window_job *job;
    struct window_report *report;
    json_t *list;
    const char *free_knobs; /* those without an ordering, with their ranges */
    int64_t least_margin;
};

/* --- the sink's own limits --------------------------------------------------------------------- */

static void measure_limit(struct window_job *job, enum time_limit limit, enum delay_kind kind)
{
    for (nanos length = SECONDS(4); length < HOURS(1) && job->limits.lengths[limit] == 0;
         length *= SPREAD) {
        const struct window_trial trial = {.delay = {.kind = kind,
                                                     .moment = DELAY_AT_BARRIER,
                                                     .length = length,
                                                     .steps = PATIENT_STEPS}};
        struct window_run run;
        window_job_run(job, &trial, 1, &run);
        time_limits_note(&job->limits, limit, run.limits.lengths[limit]);
    }
}

static void report_limits(const struct search *search)
{
    const nanos *lengths = search->job->limits.lengths;
    json_t *json = json_object();
    for (uint32_t limit = 1; limit < TIME_LIMIT_COUNT; limit++) {
        if (lengths[limit] != 0) {
            const char *text = window_cause_text(search->report->texts, limit, lengths[limit]);
            window_report_add(
                search->report,
                json_object_size(json) == 0 ? "limits" : "",
                limit < TIME_LIMIT_REQUEST
                    ? text
                    : text_format(search->report->texts, "%s, as seen in one outage", text));
            (void)json_object_set_new(json,
                                      time_limit_words(limit)->name,
                                      json_integer((json_int_t)(lengths[limit] / NANOS_PER_MS)));
        }
    }
    (void)json_object_set_new(search->report->json, "time_limits_ms", json);
}

/* --- naming an ordering ------------------------------------------------------------------------ */

/* The shortest limit that the setting had not yet reached by itself, and that passed in the run. */
static enum time_limit cause_of(const struct window_job *job,
                                const struct knob *knob,
                                nanos safe,
                                const struct window_run *run)
{
    const nanos *lengths = job->limits.lengths;
    const nanos most = nanos_add(nanos_mul(safe, knob->repeats ? FACTOR_MAX : 2),
                                 3 * (job->interval + job->duration + job->restart));
    enum time_limit cause = TIME_LIMIT_NONE;
    for (uint32_t limit = 1; limit < TIME_LIMIT_COUNT; limit++) {
        const bool fits_outcome = time_limit_is_expiry(limit) ||
                                  limit == TIME_LIMIT_RECOVERY_WINDOW || knob->meets_timeouts;
        /* A late offset commit is only logged, so its timeout stops nothing. */
        if (fits_outcome && limit != TIME_LIMIT_FLUSH && lengths[limit] >= safe - safe / 8 &&
            lengths[limit] <= run->ended_at && lengths[limit] <= most &&
            (cause == TIME_LIMIT_NONE || lengths[limit] < lengths[cause])) {
            cause = limit;
        }
    }
    return cause;
}

static const char *multiple_of(struct text_pool *texts, const char *name, nanos whole, nanos one)
{
    const uint64_t factor = (whole + one / 2) / one;
    return factor > 1 ? text_format(texts, "%" PRIu64 " x %s", factor, name) : name;
}

static const char *interval_name(const struct window_job *job)
{
    return job->has_checkpoints ? "checkpoint interval" : "offset.flush.interval.ms";
}

static const char *sum_of(struct text_pool *texts,
                          const struct window_job *job,
                          const struct knob *knob,
                          const struct window_trial *trial,
                          nanos limit)
{
    const nanos room =
        nanos_sub(limit, knob->addend == ADDEND_RESTART ? job->restart + job->duration : 0);
    const char *sum =
        knob->repeats ? multiple_of(texts, knob->name, room, trial->value) : knob->name;
    if (knob->addend == ADDEND_RESTART) {
        sum = text_format(texts, "%s + restart delay", sum);
    } else if (knob->addend == ADDEND_INTERVAL) {
        /* A bisection cannot count intervals that are below its precision. */
        const bool can_count = trial->delay.kind == DELAY_DOWNTIME && job->interval > limit / 25;
        const nanos rest = can_count ? nanos_sub(limit, trial->value + job->duration) : 0;
        sum = text_format(
            texts, "%s + %s", sum, multiple_of(texts, interval_name(job), rest, job->interval));
    }
    if (knob->addend != ADDEND_NONE && job->duration > 0 &&
        trial->delay.kind != DELAY_SLOW_CHECKPOINT) {
        sum = text_format(texts, "%s + checkpoint duration", sum);
    }
    return knob->addend != ADDEND_NONE && trial->delay.kind == DELAY_LOST_RESPONSES
               ? text_format(texts, "%s + retry budget", sum)
               : sum;
}

/* The two points are neighbours. */
static void report_ordering(struct search *search,
                            const struct knob *knob,
                            const struct curve *curve,
                            uint32_t safe_index,
                            uint32_t unsafe_index)
{
    struct window_job *job = search->job;
    struct text_pool *texts = search->report->texts;
    const bool is_upper = unsafe_index > safe_index;
    const nanos safe = curve->points[safe_index].value;
    const struct window_run *run = curve_run(curve, unsafe_index);
    const struct window_trial trial = curve_trial(curve, unsafe_index);
    const enum time_limit cause = is_upper ? cause_of(job, knob, safe, run) : TIME_LIMIT_NONE;
    const nanos limit = job->limits.lengths[cause];
    const int64_t margin = ((int64_t)safe - (int64_t)knob->value) * (is_upper ? 1 : -1);
    const char *bound = window_duration_text(texts, safe);
    const char *rule =
        cause == TIME_LIMIT_NONE
            ? text_format(texts, "%s %s %s", knob->name, is_upper ? "<=" : ">=", bound)
            : text_format(texts,
                          "%s < %s",
                          sum_of(texts, job, knob, &trial, limit),
                          window_cause_text(texts, cause, limit));
    const char *replay = window_job_save(
        job, &trial, text_format(texts, "%s-%s", is_upper ? "long" : "short", knob->name));
    const char *failure = trial.delay.kind == DELAY_DOWNTIME
                              ? "one crash"
                              : window_delay_text(texts, &trial.delay, job->has_checkpoints);
    window_report_add(search->report, margin < 0 ? "VIOLATED" : "needs", rule);
    window_report_add(search->report,
                      "",
                      text_format(texts,
                                  "%s is %s, and must be at %s %s; margin %s",
                                  knob->name,
                                  window_duration_text(texts, knob->value),
                                  is_upper ? "most" : "least",
                                  bound,
                                  window_margin_text(texts, margin)));
    window_report_add(
        search->report,
        "",
        text_format(texts, "otherwise %s (%s)", window_outcome_sentence(run->outcome), failure));
    if (replay != NULL && margin < 0) {
        window_report_add(search->report, "", text_format(texts, "replay: %s", replay));
    }
    /* clang-format off */
    (void)json_array_append_new(search->list, json_pack("{s:o,s:o,s:I,s:I,s:I,s:s,s:o}",
        "rule", window_text_json(rule),
        "setting", window_text_json(knob->path),
        "value_ms", (json_int_t)(knob->value / NANOS_PER_MS),
        is_upper ? "max_ms" : "min_ms", (json_int_t)(safe / NANOS_PER_MS),
        "margin_ms", (json_int_t)(margin / (int64_t)NANOS_PER_MS),
        "outcome", window_outcome_name(run->outcome),
        "replay", window_text_json(replay)));
    /* clang-format on */
    search->least_margin = margin < search->least_margin ? margin : search->least_margin;
}

/* --- the search -------------------------------------------------------------------------------- */

/* The next probe above a value: just beyond the next limit, if that comes soon. */
static nanos next_value(const struct window_job *job, const struct knob *knob, nanos value)
{
    nanos next = time_limit_shorter(nanos_mul(value, SPREAD), knob->max);
    next = knob->value > value ? time_limit_shorter(next, knob->value) : next;
    for (uint32_t limit = 1; limit < TIME_LIMIT_COUNT; limit++) {
        const nanos beyond = curve_just_above(job->limits.lengths[limit]);
        next = beyond > value ? time_limit_shorter(next, beyond) : next;
    }
    return next;
}

/* Runs get longer with the value, so the climb ends at the first harm above the user's. */
static void climb(struct curve *curve, const struct knob *knob)
{
    bool was_safe = false;
    for (nanos value = time_limit_shorter(knob->min, knob->value);;
         value = next_value(curve->job, knob, value)) {
        const enum window_outcome outcome = curve_probe(curve, value);
        if (value >= knob->max || outcome == WINDOW_UNKNOWN ||
            (was_safe && value >= knob->value && outcome != WINDOW_SAFE)) {
            return;
        }
        was_safe |= outcome == WINDOW_SAFE;
    }
}

/* The last safe point up to the user's value, or else the first above it; curve->count without one. */
static uint32_t nearest_safe(const struct curve *curve, nanos value)
{
    uint32_t nearest = curve->count;
    for (uint32_t i = 0; i < curve->count; i++) {
        if (curve_outcome(curve, i) == WINDOW_SAFE &&
            (curve->points[i].value <= value || nearest == curve->count)) {
            nearest = i;
        }
    }
    return nearest;
}

static void turn(struct search *search, const struct knob *knob)
{
    struct text_pool *texts = search->report->texts;
    struct curve *curve = text_memory(texts, 1, sizeof *curve);
    curve->job = search->job;
    curve->path_or_null = knob->path;
    curve->case_count = knob->case_count;
    curve->steps = STEPS;
    memcpy(curve->cases, knob->cases, sizeof curve->cases);
    struct curve_hints hints = {0};
    for (uint32_t limit = 1; limit < TIME_LIMIT_COUNT; limit++) {
        curve_hint_around(&hints, search->job->limits.lengths[limit]);
    }
    climb(curve, knob);
    curve_bisect(curve, &hints, true);
    uint32_t first = nearest_safe(curve, knob->value);
    uint32_t last = first;
    if (first == curve->count) {
        return; /* this setting is not what harms the job */
    }
    while (first > 0 && curve_outcome(curve, first - 1) == WINDOW_SAFE) {
        first--;
    }
    while (last + 1 < curve->count && curve_outcome(curve, last + 1) == WINDOW_SAFE) {
        last++;
    }
    const size_t known = json_array_size(search->list);
    if (first > 0 && window_is_unsafe(curve_outcome(curve, first - 1))) {
        report_ordering(search, knob, curve, first, first - 1);
    }
    if (last + 1 < curve->count && window_is_unsafe(curve_outcome(curve, last + 1))) {
        report_ordering(search, knob, curve, last, last + 1);
    }
    if (json_array_size(search->list) == known) {
        search->free_knobs = text_format(texts,
                                         "%s, %s (%s to %s)",
                                         search->free_knobs,
                                         knob->name,
                                         window_duration_text(texts, curve->points[first].value),
                                         window_duration_text(texts, curve->points[last].value));
    }
}

/* An outage that uses up the retry budget once. */
static struct delay_config exhausting_outage(const struct window_job *job)
{
    const nanos *lengths = job->limits.lengths;
    const nanos patience = lengths[TIME_LIMIT_RETRIES] + lengths[TIME_LIMIT_REQUEST];
    return (struct delay_config){.kind = DELAY_LOST_RESPONSES,
                                 .moment = DELAY_BEFORE_COMMIT,
                                 .length = patience + SECONDS(1)};
}

static struct knob with_failures(const struct window_job *job, struct knob knob, bool has_outage)
{
    knob.cases[knob.case_count++] = (struct delay_config){
        .kind = DELAY_DOWNTIME, .moment = DELAY_BEFORE_COMMIT, .length = SHORT_CRASH};
    knob.cases[knob.case_count++] = (struct delay_config){
        .kind = DELAY_DOWNTIME, .moment = DELAY_BEFORE_CHECKPOINT, .length = SHORT_CRASH};
    if (has_outage) {
        knob.cases[knob.case_count++] = exhausting_outage(job);
    }
    return knob;
}

static void turn_job_settings(struct search *search)
{
    const struct window_job *job = search->job;
    const struct run_config *config = &job->generator->simplest->config;
    const struct knob interval =
        with_failures(job,
                      (struct knob){
                          .name = interval_name(job),
                          .path = WINDOW_INTERVAL_PATH,
                          .value = job->interval,
                          .min = SECONDS(1),
                          .max = job->interval > HOURS(2) ? job->interval : HOURS(2),
                          .addend = ADDEND_RESTART,
                          .repeats = true,
                      },
                      false);
    const struct knob restart = with_failures(job,
                                              (struct knob){
                                                  .name = "restart delay",
                                                  .path = "engine.restart.delay",
                                                  .value = config->job.restart_delay,
                                                  .min = SECONDS(1),
                                                  .max = DAYS(1),
                                                  .addend = ADDEND_INTERVAL,
                                              },
                                              true);
    const struct knob timeout = {
        .name = "checkpoint timeout",
        .path = "engine.checkpoint.timeout",
        .value = job->limits.lengths[TIME_LIMIT_CHECKPOINT],
        .min = job->duration + SECONDS(10),
        .max = DAYS(1),
        .addend = ADDEND_INTERVAL,
        .case_count = 2,
        .cases = {{.kind = DELAY_SLOW_CHECKPOINT, .moment = DELAY_BEFORE_CHECKPOINT},
                  exhausting_outage(job)},
    };
    const struct knob response = {
        .name = "response time",
        .path = "link.service_time",
        .value = config->link.service_time,
        .min = MS(125),
        .max = HOURS(1),
        .repeats = true,
        .meets_timeouts = true,
        .case_count = 1,
    };
    turn(search, &interval);
    turn(search, &restart);
    if (job->has_checkpoints) {
        turn(search, &timeout);
    }
    turn(search, &response);
}

static void turn_sink_options(struct search *search)
{
    const struct job_config *config = &search->job->generator->simplest->config.job;
    for (uint32_t i = 0; i < config->sink->option_count; i++) {
        const struct sink_option *option = &config->sink->options[i];
        const nanos value = window_job_option(search->job, i);
        if (option->type != SINK_OPTION_DURATION || value == 0 || value > DAYS(365) ||
            strpbrk(option->key, " =") != NULL) {
            continue;
        }
        const nanos max = time_limit_shorter(option->max, DAYS(1));
        const struct knob knob =
            with_failures(search->job,
                          (struct knob){
                              .name = option->key,
                              .path = text_format(search->report->texts, "option.%s", option->key),
                              .value = value,
                              .min = option->min > MS(125) ? option->min : MS(125),
                              .max = value > max ? value : max,
                              .meets_timeouts = true,
                          },
                          true);
        turn(search, &knob);
    }
}

int64_t orderings_search(struct window_job *job, struct window_report *report)
{
    struct search search = {job, report, json_array(), "", INT64_MAX};
    measure_limit(job, TIME_LIMIT_REQUEST, DELAY_LOST_RESPONSES);
    measure_limit(job, TIME_LIMIT_RETRIES, DELAY_OUTAGE);
    report_limits(&search);
    turn_job_settings(&search);
    turn_sink_options(&search);
    if (search.free_knobs[0] != '\0') {
        window_report_add(report, "any value", search.free_knobs + strlen(", "));
    }
    (void)json_object_set_new(report->json, "orderings", search.list);
    return search.least_margin;
}
