#include "sim/check/windows/report.h"

#include "scenarios/read/contracts/descriptor.h"
#include "scenarios/read/workers/terms.h"
#include "sim/check/windows/source_bound.h"
#include "sim/check/windows/words.h"
#include "sim/os/escape.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define SAME_WITHIN 25u /* limits that differ by less than one part in so many share their lines */

json_t *window_text_json(const char *text_or_null)
{
    char *copy = text_or_null == NULL ? NULL : escape_utf8_copy(text_or_null);
    json_t *json = copy == NULL ? json_null() : json_string(copy);
    free(copy);
    return json;
}

void window_report_add(struct window_report *report, const char *label, const char *text)
{
    *BUFFER_ADD(&report->lines, struct report_window_line) =
        (struct report_window_line){.label = label, .text = text};
}

const char *window_cause_text(struct text_pool *texts, enum time_limit cause, nanos length)
{
    return text_format(
        texts, "%s (%s)", time_limit_words(cause)->name, window_duration_text(texts, length));
}

int64_t window_margin(const struct window *window)
{
    const struct window_job *job = window->curve.job;
    const nanos required = job->generator->session->options->survive;
    return (int64_t)window->safe_up_to -
           (int64_t)(required > job->restart ? required : job->restart);
}

const char *window_margin_text(struct text_pool *texts, int64_t margin)
{
    return text_format(texts,
                       "%s%s",
                       margin < 0 ? "-" : "",
                       window_duration_text(texts, (nanos)(margin < 0 ? -margin : margin)));
}

/* --- lines ------------------------------------------------------------------------------------- */

/* A sink that writes to Cloud Storage itself has that model as its first. */
static const char *flag_of(struct text_pool *texts, const struct window_job *job, const char *flag)
{
    return settings_find(&job->generator->settings, flag) != SETTING_NONE
               ? flag
               : text_format(texts, "model%s", strrchr(flag, '.'));
}

static const char *cause_line(struct text_pool *texts,
                              const struct window_job *job,
                              enum time_limit cause,
                              bool is_repeated)
{
    const struct time_limit_words *words = time_limit_words(cause);
    const char *line = text_format(
        texts, "set by %s", window_cause_text(texts, cause, job->limits.lengths[cause]));
    if (words->setting_or_null == NULL || is_repeated) {
        return time_limit_is_expiry(cause) && !is_repeated
                   ? text_format(texts, "%s, which no setting changes", line)
                   : line;
    }
    line = text_format(texts, "%s; to move it, raise %s", line, words->setting_or_null);
    return words->flag_or_null == NULL ? line
                                       : text_format(texts,
                                                     "%s (--set %s=DURATION)",
                                                     line,
                                                     flag_of(texts, job, words->flag_or_null));
}

static const char *
fault_line(struct text_pool *texts, const struct window_job *job, const struct window_limit *limit)
{
    switch (limit->fault) {
    case WINDOW_FAULT_NONE:
    case WINDOW_FAULT_ALWAYS:
        return NULL;
    case WINDOW_FAULT_DECLARED:
        return text_format(
            texts,
            "this breaks the declared window, which allows only a stop after %s with the rows kept",
            window_duration_text(texts, job->limits.lengths[TIME_LIMIT_RECOVERY_WINDOW]));
    case WINDOW_FAULT_UNEXPLAINED:
        return "this is a finding, because nothing at the service has expired by then";
    case WINDOW_FAULT_UNDECLARED:
        return "if the sink stops on purpose, declare the age at which it does: "
               "--recovery-window "
               "DURATION, or the recovery window of its contract";
    case WINDOW_FAULT_OWN_EXPIRY:
        return "this is a finding, because the program itself lets that state expire; --survive "
               "declares that delays are shorter";
    case WINDOW_FAULT_TOO_SHORT:
        return text_format(texts,
                           "this is less than the %s of --survive",
                           window_duration_text(texts, job->generator->session->options->survive));
    }
    UNREACHABLE();
}

static const char *
clocks_line(struct text_pool *texts, const struct window_job *job, const struct delay_config *delay)
{
    if (delay->clocks == DELAY_CLOCKS_TRUE) {
        return NULL;
    }
    return text_format(texts,
                       "this happens if %sthe clock goes %s by up to %s, which is twice the sum of "
                       "engine.clock_offset (%s) and engine.clock_jump (%s)",
                       delay->has_late_requests ? "a request arrives at its deadline and " : "",
                       delay_clocks_names[delay->clocks],
                       window_duration_text(texts, window_job_skew(job)),
                       window_duration_text(texts, job->clock_offset),
                       window_duration_text(texts, job->clock_jump));
}

static void add_if_any(struct window_report *report, const char *text_or_null)
{
    if (text_or_null != NULL) {
        window_report_add(report, "", text_or_null);
    }
}

static const char *
heading_of(struct text_pool *texts, const struct window *window, const char *kinds)
{
    const char *length = window_duration_text(texts, window->safe_up_to);
    const bool has_limit = window->limit_count > 0 || window->is_bound_by_source;
    /* A search that has ended this early has shown nothing. */
    if (!has_limit                   ? window->safe_up_to < MINUTES(1)
        : window->is_bound_by_source ? window->safe_up_to < SECONDS(1)
                                     : window->safe_up_to == 0) {
        return text_format(
            texts, !has_limit ? "not measured for %s" : "not safe for even a second of %s", kinds);
    }
    return text_format(texts,
                       !has_limit ? "no limit found in %s of %s" : "safe for up to %s of %s",
                       length,
                       kinds);
}

static void add_source_limit(struct window_report *report, const struct window *window)
{
    struct text_pool *texts = report->texts;
    const struct source_limit *limit = &window->source;
    const char *from =
        window->is_bound_by_source ? "that" : window_duration_text(texts, limit->length);
    add_if_any(report, text_format(texts, "beyond %s, %s", from, limit->effect));
    add_if_any(report, source_bound_cause(texts, limit));
    const struct window_limit too_short = {.fault = WINDOW_FAULT_TOO_SHORT};
    add_if_any(report,
               source_bound_fails(window) ? fault_line(texts, window->curve.job, &too_short)
                                          : NULL);
}

static void
add_limits(struct window_report *report, const struct window *window, const char *const *replays)
{
    struct text_pool *texts = report->texts;
    const struct window_job *job = window->curve.job;
    for (uint32_t i = 0; i < window->limit_count; i++) {
        const struct window_limit *limit = &window->limits[i];
        const char *sentence = window_outcome_sentence(limit->outcome);
        const char *from = limit->before == window->safe_up_to
                               ? "that"
                               : window_duration_text(texts, limit->before);
        add_if_any(report,
                   limit->before == 0 ? sentence
                                      : text_format(texts, "beyond %s, %s", from, sentence));
        add_if_any(report, clocks_line(texts, job, &limit->trial.delay));
        const nanos length = job->limits.lengths[limit->cause];
        if (limit->cause == TIME_LIMIT_RECOVERY_WINDOW &&
            limit->before > curve_just_above(length)) {
            add_if_any(report,
                       text_format(texts,
                                   "the sink stops later than it declares (%s)",
                                   window_duration_text(texts, length)));
        } else if (limit->cause != TIME_LIMIT_NONE) {
            add_if_any(report,
                       cause_line(texts, job, limit->cause, report->is_explained[limit->cause]));
            report->is_explained[limit->cause] = true;
        }
        add_if_any(report, fault_line(texts, job, limit));
        if (replays[i] != NULL) {
            *BUFFER_ADD(&report->lines, struct report_window_line) =
                (struct report_window_line){.label = "",
                                            .text = text_format(texts, "replay: %s", replays[i]),
                                            .is_detail = true};
        }
    }
}

static bool is_near(nanos one, nanos other)
{
    return nanos_sub(one, other) + nanos_sub(other, one) <= one / SAME_WITHIN;
}

/* In a brief report, the shortest window stands for all that end in the same way. */
static bool are_alike(const struct window *one, const struct window *other, bool is_brief)
{
    const bool may_differ = is_brief && one->limit_count > 0 && one->safe_up_to > 0;
    bool alike = one->limit_count == other->limit_count &&
                 one->is_bound_by_source == other->is_bound_by_source &&
                 (!one->is_bound_by_source ||
                  (one->safe_up_to == other->safe_up_to &&
                   strcmp(one->source.id_or_null, other->source.id_or_null) == 0)) &&
                 (may_differ || is_near(one->safe_up_to, other->safe_up_to));
    for (uint32_t i = 0; alike && i < one->limit_count; i++) {
        const struct window_limit *first = &one->limits[i];
        const struct window_limit *second = &other->limits[i];
        alike = first->outcome == second->outcome && first->cause == second->cause &&
                first->fault == second->fault &&
                ((may_differ && first->before <= second->before) ||
                 is_near(first->before, second->before));
    }
    return alike;
}

/* The index of the shortest window that has no line yet, or WINDOW_COUNT. */
static uint32_t shortest_left(const struct windows *windows, const bool *is_told)
{
    uint32_t shortest = WINDOW_COUNT;
    for (uint32_t i = 0; i < WINDOW_COUNT; i++) {
        if (!is_told[i] && (shortest == WINDOW_COUNT ||
                            windows->items[i].safe_up_to < windows->items[shortest].safe_up_to)) {
            shortest = i;
        }
    }
    return shortest;
}

/* "downtime, service outage or idle input". */
static const char *take_alike(struct text_pool *texts,
                              const struct windows *windows,
                              const struct window *window,
                              bool is_brief,
                              bool *is_told)
{
    const char *list = NULL;
    const char *last = NULL;
    for (uint32_t i = 0; i < WINDOW_COUNT; i++) {
        if (!is_told[i] && are_alike(window, &windows->items[i], is_brief)) {
            is_told[i] = true;
            list = list == NULL ? last : text_format(texts, "%s, %s", list, last);
            last = window_kind_text(windows->items[i].kind, windows->job.has_checkpoints);
        }
    }
    return list == NULL ? last : text_format(texts, "%s or %s", list, last);
}

static void add_interval(struct window_report *report, const struct windows *windows)
{
    bool matters = false;
    for (uint32_t i = 0; i < WINDOW_COUNT; i++) {
        const struct window *window = &windows->items[i];
        matters |=
            window->limit_count > 0 && window->safe_up_to > 0 && window->safe_up_to < DAYS(1);
    }
    matters &= !engine_descriptor_of(windows->job.generator->settings.sink)->fetches_input;
    if (matters && !settings_at(&windows->job.generator->settings, WINDOW_INTERVAL_PATH)->pinned) {
        add_if_any(report,
                   text_format(report->texts,
                               "measured with %s every %s; a longer interval shortens a window "
                               "(--set " WINDOW_INTERVAL_PATH "=DURATION)",
                               windows->job.has_checkpoints ? "a checkpoint" : "an offset commit",
                               window_duration_text(report->texts, windows->job.interval)));
    }
}

/* Only a worker's source is known. Kafka's log.retention.hours is 168 by default. */
static void add_retention(struct window_report *report, const struct windows *windows)
{
    bool has_window = false;
    for (uint32_t i = 0; i < WINDOW_COUNT; i++) {
        has_window |= windows->items[i].safe_up_to > 0;
    }
    if (has_window && !windows->job.generator->simplest->config.job.is_worker) {
        add_if_any(
            report,
            "a delay must also end before the source drops unread rows (Kafka's default: 7d)");
    }
}

/* --- JSON -------------------------------------------------------------------------------------- */

static json_int_t milliseconds(nanos duration)
{
    return (json_int_t)(duration / NANOS_PER_MS);
}

static json_t *limit_json(const struct window_job *job,
                          const struct window_limit *limit,
                          const char *replay_or_null)
{
    /* clang-format off */
    return json_pack("{s:I,s:I,s:s,s:s,s:s,s:b,s:s?,s:I,s:s?,s:b,s:o}",
        "after_ms", milliseconds(limit->before),
        "seen_at_ms", milliseconds(limit->trial.delay.length),
        "outcome", window_outcome_name(limit->outcome),
        "moment", delay_moment_names[limit->trial.delay.moment],
        "clocks", delay_clocks_names[limit->trial.delay.clocks],
        "late_requests", limit->trial.delay.has_late_requests,
        "cause", time_limit_words(limit->cause)->name,
        "cause_ms", milliseconds(job->limits.lengths[limit->cause]),
        "setting", time_limit_words(limit->cause)->setting_or_null,
        "fails", limit->fault != WINDOW_FAULT_NONE,
        "replay", window_text_json(replay_or_null));
    /* clang-format on */
}

static json_t *source_json(const struct window *window)
{
    const struct source_limit *limit = &window->source;
    /* clang-format off */
    return limit->id_or_null == NULL ? NULL : json_pack("{s:s,s:I,s:s,s:s?,s:b}",
        "id", limit->id_or_null,
        "after_ms", milliseconds(limit->length),
        "cause", limit->cause,
        "setting", limit->setting,
        "fails", source_bound_fails(window));
    /* clang-format on */
}

static json_t *window_json(const struct window *window, const char *const *replays)
{
    json_t *limits = json_array();
    for (uint32_t i = 0; i < window->limit_count; i++) {
        (void)json_array_append_new(limits,
                                    limit_json(window->curve.job, &window->limits[i], replays[i]));
    }
    json_t *probes = json_array();
    for (uint32_t i = 0; i < window->curve.count; i++) {
        (void)json_array_append_new(
            probes,
            json_pack("[I,s]",
                      milliseconds(window->curve.points[i].value),
                      window_outcome_name(curve_outcome(&window->curve, i))));
    }
    /* clang-format off */
    return json_pack("{s:I,s:I,s:o,s:o*,s:o}",
        "safe_ms", milliseconds(window->safe_up_to),
        "margin_ms", (json_int_t)(window_margin(window) / (int64_t)NANOS_PER_MS),
        "limits", limits,
        "source_limit", source_json(window),
        "probes", probes);
    /* clang-format on */
}

/* --- the report -------------------------------------------------------------------------------- */

void window_report_init(struct window_report *report, struct windows *windows, bool has_margins)
{
    struct window_job *job = &windows->job;
    struct text_pool *texts = &job->generator->session->texts;
    *report = (struct window_report){.texts = texts,
                                     .json = json_pack("{s:I,s:I}",
                                                       "runs",
                                                       (json_int_t)job->runs,
                                                       "interval_ms",
                                                       milliseconds(job->interval))};
    const char *replays[WINDOW_COUNT][WINDOW_OUTCOME_COUNT] = {{NULL}};
    for (uint32_t i = 0; i < WINDOW_COUNT; i++) {
        const struct window *window = &windows->items[i];
        const char *kind = delay_kind_names[window->kind];
        for (uint32_t k = 0; k < window->limit_count; k++) {
            const struct window_limit *limit = &window->limits[k];
            replays[i][k] = window_job_save(
                job,
                &limit->trial,
                text_format(texts, "%s-%s", kind, window_outcome_name(limit->outcome)));
        }
        (void)json_object_set_new(report->json, kind, window_json(window, replays[i]));
    }
    bool is_told[WINDOW_COUNT] = {false};
    for (uint32_t i = 0; i < WINDOW_COUNT; i++) {
        is_told[i] = window_job_lacks(job, windows->items[i].kind);
    }
    for (uint32_t i = shortest_left(windows, is_told); i < WINDOW_COUNT;
         i = shortest_left(windows, is_told)) {
        const struct window *window = &windows->items[i];
        const char *heading =
            heading_of(texts, window, take_alike(texts, windows, window, !has_margins, is_told));
        if (has_margins && (window->limit_count > 0 || window->is_bound_by_source)) {
            heading = text_format(
                texts, "%s; margin %s", heading, window_margin_text(texts, window_margin(window)));
        }
        window_report_add(report, "window", heading);
        if (window->is_bound_by_source) {
            add_source_limit(report, window);
        }
        add_limits(report, window, replays[i]);
        if (!window->is_bound_by_source && window->source.id_or_null != NULL &&
            window->safe_up_to > 0 &&
            (window->source.length < windows->longest || source_bound_fails(window))) {
            add_source_limit(report, window);
        }
    }
    add_interval(report, windows);
    add_retention(report, windows);
}

struct report_windows *window_report_finish(struct window_report *report)
{
    const size_t count = BUFFER_COUNT(&report->lines, struct report_window_line);
    struct report_window_line *lines = text_memory(report->texts, count + 1, sizeof *lines);
    json_t *list = json_array();
    for (size_t i = 0; i < count; i++) {
        lines[i] = *BUFFER_AT(&report->lines, struct report_window_line, i);
        (void)json_array_append_new(
            list,
            json_pack(
                "{s:s,s:o}", "label", lines[i].label, "text", window_text_json(lines[i].text)));
    }
    (void)json_object_set_new(report->json, "lines", list);
    char *dump = json_dumps(report->json, JSON_COMPACT);
    struct report_windows *result = text_memory(report->texts, 1, sizeof *result);
    *result =
        (struct report_windows){.lines = lines,
                                .line_count = count,
                                .json = text_format(report->texts, "%s", dump != NULL ? dump : "")};
    free(dump);
    json_decref(report->json);
    buffer_fini(&report->lines);
    return result;
}

const struct report_windows *window_report_read(struct json_input *input, json_t *json)
{
    struct window_report report = {.texts = input->texts, .json = json_deep_copy(json)};
    json_t *lines = json_input_list(input, json, "lines");
    for (size_t i = 0; i < json_array_size(lines); i++) {
        const char *label = json_input_text(input, json_array_get(lines, i), "label");
        window_report_add(&report,
                          label[0] == '\0' ? "" : "window",
                          json_input_text(input, json_array_get(lines, i), "text"));
    }
    return window_report_finish(&report);
}
