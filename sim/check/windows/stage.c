#include "sim/check/windows/stage.h"

#include "sim/check/stages/stage.h"
#include "sim/check/windows/plot.h"
#include "sim/check/windows/report.h"
#include "sim/check/windows/source_bound.h"
#include "sim/check/windows/words.h"

#include <ctype.h>
#include <string.h>

enum status windows_stage_open(struct stages *stages, struct windows **windows)
{
    const struct options *options = stages->generator->session->options;
    const char *obstacle = window_job_obstacle(stages->generator);
    if (obstacle != NULL && options->given[OPTION_SURVIVE]) {
        complain("check: --survive: there are no recovery windows, because %s", obstacle);
        return STATUS_USAGE;
    }
    const bool is_wanted = (stages_include_all(options) && !options->given[OPTION_QUICK]) ||
                           options->given[OPTION_SURVIVE] || options->given[OPTION_RECOVERY_WINDOW];
    if (is_wanted && obstacle == NULL && options->shard.index == 1) {
        *windows = windows_begin(stages, false);
    }
    return STATUS_OK;
}

/* Every limit counts, because the line that accepts a finding must have its shortest window. */
enum status windows_stage_continue(struct windows *windows)
{
    const struct window *window = windows_measure_next(windows);
    for (uint32_t i = 0; i < window->limit_count; i++) {
        const struct window_limit *limit = &window->limits[i];
        if (limit->fault != WINDOW_FAULT_NONE) {
            window_job_count(&windows->job, &limit->trial);
        }
    }
    return windows->job.status;
}

/* Beside findings, a window is news only if some length of a delay makes a difference. */
static bool depends_on_time(const struct windows *windows)
{
    bool depends = false;
    for (uint32_t i = 0; i < WINDOW_COUNT; i++) {
        const struct window *window = &windows->items[i];
        depends |= source_bound_fails(window);
        depends |= window->limit_count > 0 &&
                   (window->safe_up_to > 0 || window->limits[0].cause != TIME_LIMIT_NONE);
    }
    return depends;
}

/* The usual remedy of such a finding is for a sink that fails without any delay. */
static const char *
remedy_of(struct text_pool *texts, const struct window_job *job, const struct window_limit *limit)
{
    if (limit->trial.delay.clocks != DELAY_CLOCKS_TRUE) {
        return text_format(texts,
                           "when you compare the age of a row with an expiry, allow for clocks "
                           "that are %s apart, and for the timeout of a request",
                           window_duration_text(texts, window_job_skew(job)));
    }
    if (limit->fault == WINDOW_FAULT_UNDECLARED) {
        return "if this stop is intended, declare the sink's recovery window; see below";
    }
    if (limit->fault == WINDOW_FAULT_OWN_EXPIRY) {
        return "keep what a later result needs in state that does not expire, or lengthen its "
               "time to live and declare your longest delay with --survive";
    }
    if (limit->cause == TIME_LIMIT_NONE) {
        return NULL;
    }
    const nanos expiry = job->limits.lengths[limit->cause];
    if (time_limit_is_expiry(limit->cause) &&
        job->limits.lengths[TIME_LIMIT_RECOVERY_WINDOW] >= expiry) {
        return text_format(
            texts,
            "the sink's recovery window must be shorter than %s; shorten the window, or raise that "
            "limit as shown below and verify it when the sink starts",
            window_cause_text(texts, limit->cause, expiry));
    }
    return limit->fault == WINDOW_FAULT_DECLARED
               ? "keep the rows in state, and check their age before each request, retries included"
               : "lengthen the limit that sets the window below, or shorten the checkpoint "
                 "interval";
}

static void
advise(struct text_pool *texts, const struct windows *windows, struct report_violation *violation)
{
    for (uint32_t i = 0; i < WINDOW_COUNT && violation->run_or_null != NULL; i++) {
        for (uint32_t k = 0; k < windows->items[i].limit_count; k++) {
            const struct window_limit *limit = &windows->items[i].limits[k];
            const char *name =
                window_delay_text(texts, &limit->trial.delay, windows->job.has_checkpoints);
            const char *remedy = remedy_of(texts, &windows->job, limit);
            if (remedy != NULL && strcmp(name, violation->run_or_null) == 0) {
                violation->summary.remedy = remedy;
            }
        }
    }
}

/* Beyond that, the source has dropped the rows anyway. */
static nanos horizon_of(const struct window *window)
{
    return window->source.id_or_null != NULL ? window->source.length : WINDOW_SOURCE_KEEPS;
}

static const char *question_id_of(struct text_pool *texts, enum time_limit cause)
{
    static const char *const names[TIME_LIMIT_COUNT] = {
        [TIME_LIMIT_NONE] = "EXPIRY",
#define TIME_LIMIT(id, name, setting, flag) [TIME_LIMIT_##id] = #id,
#include "sim/core/time_limits.def"
#undef TIME_LIMIT
    };
    char *id = text_format(texts, "window/%s", names[cause]);
    for (char *at = id; *at != '\0'; at++) {
        *at = (char)(*at == '_' ? '-' : tolower((unsigned char)*at));
    }
    return id;
}

/* No program can prevent what a service forgets, and only its user knows how long it may be delayed. */
static void ask_about_limit(struct windows *windows,
                            const struct window *window,
                            const struct window_limit *limit)
{
    struct generator *generator = windows->job.generator;
    struct text_pool *texts = &generator->session->texts;
    const nanos expiry = limit->cause == TIME_LIMIT_NONE
                             ? limit->trial.delay.length
                             : windows->job.limits.lengths[limit->cause];
    if (limit->fault != WINDOW_FAULT_NONE || limit->outcome <= WINDOW_STOPS ||
        expiry >= horizon_of(window)) {
        return;
    }
    const char *kind = delay_kind_names[window->kind];
    const char *name = text_format(texts, "%s-%s", kind, window_outcome_name(limit->outcome));
    questions_add(
        texts,
        &generator->questions,
        (struct report_question){
            .id = question_id_of(texts, limit->cause),
            .text = text_format(texts,
                                "After %s of %s, %s. Is every delay shorter than that?",
                                window_duration_text(texts, limit->before),
                                window_kind_text(window->kind, windows->job.has_checkpoints),
                                window_outcome_sentence(limit->outcome)),
            .remedy = "give your longest delay with --survive DURATION",
            .triggers = kind,
            .saved_run = window_job_write(&windows->job, &limit->trial, name),
            .length = limit->trial.delay.length});
}

/* A built-in sink is nobody's deployment, and its claims state its windows. */
static void ask_about_limits(struct windows *windows)
{
    const struct session *session = windows->job.generator->session;
    if (session->options->given[OPTION_SURVIVE] || session_sink(session) == NULL) {
        return;
    }
    for (uint32_t i = 0; i < WINDOW_COUNT; i++) {
        for (uint32_t k = 0; k < windows->items[i].limit_count; k++) {
            ask_about_limit(windows, &windows->items[i], &windows->items[i].limits[k]);
        }
    }
}

void windows_conclude(struct windows *windows, struct report_run *run, struct report_scope *scope)
{
    struct session *session = windows->job.generator->session;
    if ((run->verdict == REPORT_FAILS && !depends_on_time(windows)) ||
        windows_know_no_expiry(windows)) {
        return;
    }
    ask_about_limits(windows);
    struct report_violation *advised =
        text_memory(&session->texts, run->violation_count + 1, sizeof *advised);
    for (size_t i = 0; i < run->violation_count; i++) {
        advised[i] = run->violations[i];
        advise(&session->texts, windows, &advised[i]);
    }
    run->violations = advised;
    struct window_report report;
    window_report_init(&report, windows, false);
    struct report_windows *result = window_report_finish(&report);
    result->svg_or_null = session->options->html == NULL ? NULL : window_plot_svg(windows);
    scope->windows_or_null = result;
    if (run->verdict != REPORT_FAILS && windows_fall_short_of(windows, session->options->survive)) {
        summary_doubt(run, &session->texts, "runs with delays as long as --survive asks for");
    }
}
