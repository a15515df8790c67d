#include "sim/cli/replay_inspect.h"

#include "reports/failure.h"
#include "sim/sweep/failures.h"
#include "sim/sweep/inspection.h"
#include "sim/sweep/result_page.h"

static void print_line(void *context, enum failure_part part, const char *line)
{
    (void)context;
    (void)part;
    (void)puts(line);
}

/* That of a run without a violation is the question that its file was saved for. NULL if it has none. */
static const struct cause *first_cause(struct reproducer *reproducer)
{
    const struct causes *causes = reproducer_causes(reproducer, &(struct run_request){0});
    return causes->count > 0 ? causes->list : NULL;
}

static enum status
add_violation(struct session *session, struct reproducer *reproducer, struct report_run *run)
{
    struct summary *summary = text_memory(&session->texts, 1, sizeof *summary);
    (void)summary_add(summary, session->options->seed, reproducer_result(reproducer));
    const bool is_question = summary->finding_count == 0;
    summary->findings[0] = is_question
                               ? summary_finding_of(session->options->seed, first_cause(reproducer))
                               : *summary_leading_finding(summary, 0);
    summary->finding_count = 1;
    struct scenario *scenario = text_memory(&session->texts, 1, sizeof *scenario);
    *scenario = *reproducer_scenario(reproducer);
    scenario->tape = reproducer_recorded(reproducer);
    const struct failures_options options = {
        .scenario = scenario,
        .word = session->options->arguments[0],
        .tape = true,
        .oracles = SUMMARY_ORACLES_ALL,
        .last_seed = UINT64_MAX,
        .brief = true,
        .is_shrunk = true,
        .held_or_null = reproducer,
    };
    const enum status status = failures_collect(session, &options, summary, run);
    if (run->violation_count > 0) {
        struct report_violation *violation = text_memory(&session->texts, 1, sizeof *violation);
        *violation = run->violations[0];
        violation->command = ""; /* the user has just given it */
        run->violations = violation;
        if (is_question) {
            (void)printf("    %s\n", violation->message);
        }
        failure_code_lines(violation, NULL, print_line);
    }
    if (is_question) {
        run->questions = run->violations;
        run->question_count = run->violation_count;
        run->violation_count = 0;
        run->verdict = REPORT_INCONCLUSIVE;
        return status_worse(status, STATUS_NO_VERDICT);
    }
    run->verdict = REPORT_FAILS;
    run->violating = 1;
    return status;
}

enum status
replay_inspect(struct session *session, struct reproducer *reproducer, const char *doubt_or_null)
{
    const struct options *options = session->options;
    const struct result *result = reproducer_result(reproducer);
    if (options->html == NULL && (session->hosted_or_null == NULL || options->at != NULL)) {
        return STATUS_OK;
    }
    const char *doubt = result->verdict == RUN_LIMIT || result->verdict == RUN_REFUSED
                            ? result->message
                            : doubt_or_null;
    struct report_run run = {
        .scenario = reproducer_scenario(reproducer)->name,
        .runs = 1,
        .verdict = doubt == NULL ? REPORT_NO_VIOLATION : REPORT_INCONCLUSIVE,
        .shortfalls = &doubt,
        .shortfall_count = doubt != NULL,
    };
    enum status status = STATUS_OK;
    if (result->finding_count > 0 || first_cause(reproducer) != NULL) {
        status = add_violation(session, reproducer, &run);
    } else if (options->html != NULL && doubt == NULL) {
        run.diagram_or_null = inspection_draw_pass(&session->texts, reproducer, 0, "The run");
    }
    return status_worse(status, result_page_write(session, &run));
}
