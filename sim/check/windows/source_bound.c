#include "sim/check/windows/source_bound.h"

#include "reports/findings.h"
#include "sim/check/plan/plan.h"
#include "sim/check/windows/words.h"

#include <string.h>

void source_bound_apply(const struct window_job *job, struct window *window)
{
    struct session *session = job->generator->session;
    nanos pause = TIME_NEVER;
    for (uint32_t i = 0; i < window->curve.count; i++) {
        for (uint32_t k = 0; k < window->curve.case_count; k++) {
            const struct window_run *run = &window->curve.points[i].runs[k];
            pause = run->has_redelivery && run->redelivery_pause < pause ? run->redelivery_pause
                                                                         : pause;
        }
    }
    window->source = source_limit_of(&session->texts, session->hosted_or_null, window->kind, pause);
    window->is_bound_by_source =
        window->source.id_or_null != NULL && window->source.length < window->safe_up_to;
    window->safe_up_to = window->is_bound_by_source ? window->source.length : window->safe_up_to;
}

bool source_bound_fails(const struct window *window)
{
    return window->source.id_or_null != NULL &&
           window->source.length < window->curve.job->generator->session->options->survive;
}

const char *source_bound_cause(struct text_pool *texts, const struct source_limit *limit)
{
    return limit->setting == NULL
               ? text_format(texts, "set by %s, which no setting lengthens", limit->cause)
               : text_format(
                     texts, "set by %s; to move it, raise %s", limit->cause, limit->setting);
}

static struct report_violation violation_of(const struct window *window)
{
    static const char *const oracles[] = {REPORT_ORACLE_PLAN};
    struct session *session = window->curve.job->generator->session;
    struct text_pool *texts = &session->texts;
    const struct source_limit *limit = &window->source;
    const enum severity severity = limit->keeps_messages ? SEVERITY_STALL : SEVERITY_LOSS;
    const char *id = text_format(texts, "%s/source/%s", severity_name(severity), limit->id_or_null);
    return (struct report_violation){
        .is_of_plan = true,
        .oracles = oracles,
        .oracle_count = 1,
        .subject = "job",
        .tape = "",
        .decisive = "",
        .command = "",
        .run_or_null = "the settings of the source",
        .message = text_format(texts,
                               "after %s of %s, %s, because of %s; --survive asks for %s",
                               window_duration_text(texts, limit->length),
                               window_kind_text(window->kind, false),
                               limit->effect,
                               limit->cause,
                               window_duration_text(texts, session->options->survive)),
        .cause_or_null = id,
        .severity = severity,
        .summary = {.title = "the source gives a message up sooner than --survive allows",
                    .remedy = limit->setting == NULL
                                  ? "no setting lengthens this limit, so ask for less"
                                  : text_format(texts, "raise %s", limit->setting)},
        .accept_or_null = text_format(texts, "%s  %s", id, ACCEPTED_NO_REASON),
    };
}

void source_bound_report(const struct windows *windows_or_null, struct report_run *run)
{
    for (uint32_t i = 0; windows_or_null != NULL && i < WINDOW_COUNT; i++) {
        const struct window *window = &windows_or_null->items[i];
        if (!source_bound_fails(window)) {
            continue;
        }
        const struct report_violation one = violation_of(window);
        bool is_known = false;
        for (size_t k = 0; k < run->violation_count; k++) {
            const char *id = run->violations[k].cause_or_null;
            is_known |= id != NULL && strcmp(id, one.cause_or_null) == 0;
        }
        if (!is_known) {
            plan_add_finding(&window->curve.job->generator->session->texts, run, &one);
        }
    }
}
