#include "sim/check/verdict/expected.h"

#include "reports/html_result.h"
#include "reports/pass.h"
#include "sim/sweep/excerpt.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

static bool is_expected(const struct check_outcome *outcome,
                        const struct report_violation *violation)
{
    return violation->cause_or_null != NULL && !violation->is_unconfirmed &&
           expectation_matches(outcome->expectation, violation->cause_or_null);
}

/* An expected harm must not hide another, so an unexpected one comes first. */
static const struct report_violation *finding_to_show(const struct check_outcome *outcome,
                                                      const struct report_run *run)
{
    for (size_t i = 0; i < run->violation_count; i++) {
        if (!is_expected(outcome, &run->violations[i])) {
            return &run->violations[i];
        }
    }
    return run->violation_count > 0 ? run->violations : NULL;
}

static const char *id_of(const struct report_violation *violation)
{
    return violation->cause_or_null != NULL ? violation->cause_or_null : violation->oracles[0];
}

static const char *run_of(struct text_pool *texts, const struct report_violation *violation)
{
    return violation->is_of_plan            ? "the job's plan"
           : violation->run_or_null != NULL ? text_format(texts, "%s", violation->run_or_null)
                                            : text_format(texts, "seed %" PRIu64, violation->seed);
}

static void keep_finding(struct check_outcome *outcome, const struct report_violation *violation)
{
    outcome->finding_or_null = text_format(outcome->texts, "%s", id_of(violation));
    outcome->run = run_of(outcome->texts, violation);
    outcome->severity = violation->severity;
    char *html = NULL;
    size_t size = 0;
    FILE *file = open_memstream(&html, &size);
    CHECK(file != NULL);
    report_html_finding(file, violation, outcome->index, excerpt_lines);
    CHECK(fclose(file) == 0);
    outcome->html = text_format(outcome->texts, "%s", html);
    free(html);
}

static void print_harm(struct text_pool *texts, const struct report_run *run)
{
    (void)printf("%s: the expected harm occurs\n", report_title(run));
    for (size_t i = 0; i < run->violation_count; i++) {
        const struct report_violation *violation = &run->violations[i];
        const char *title = violation->summary.title;
        report_pass_line(stdout, "harm", "%s", title != NULL ? title : violation->message);
        report_pass_line(stdout, "finding", "%s (%s)", id_of(violation), run_of(texts, violation));
    }
}

/* The status of a check that has not shown what it must. Any run at all disproves a refusal. */
static enum status status_of_miss(const struct check_outcome *outcome, enum status status)
{
    if (outcome->expectation.kind == EXPECTATION_REFUSAL) {
        return status == STATUS_OK || status == STATUS_NO_VERDICT ? STATUS_BROKEN : status;
    }
    if (status != STATUS_OK) {
        return status;
    }
    return outcome->is_shortened ? STATUS_NO_VERDICT : STATUS_BROKEN;
}

static void print_miss(const struct check_outcome *outcome, const struct check_result *result)
{
    const char *text = outcome->expectation.text;
    if (outcome->expectation.kind == EXPECTATION_REFUSAL) {
        report_pass_line(stdout, "expected", "a refusal with \"%s\", but the sink ran", text);
    } else if (result->run.violation_count > 0) {
        report_pass_line(stdout, "expected", "%s, and no other finding or question", text);
    } else {
        report_pass_line(stdout,
                         "expected",
                         "%s, which did not occur%s",
                         text,
                         outcome->is_shortened ? " in this shortened check" : "");
    }
}

void expected_conclude(struct check_outcome *outcome,
                       const struct generator *generator,
                       struct check_result *result)
{
    struct report_run *run = &result->run;
    const struct report_violation *finding = finding_to_show(outcome, run);
    const bool has_harm = finding != NULL && is_expected(outcome, finding);
    outcome->runs += run->runs;
    outcome->result_count++;
    outcome->holding_count += strcmp(report_verdict_words(run), "holds") == 0;
    if (finding != NULL && (outcome->finding_or_null == NULL || !has_harm)) {
        keep_finding(outcome, finding);
    }
    if (outcome->expectation.kind == EXPECTATION_HOLDS) {
        check_result_print(generator, result);
        return;
    }
    const bool is_shown = has_harm && result->status == STATUS_BROKEN;
    const bool is_met = is_shown && run->question_count == 0;
    if (!is_met || generator->session->options->given[OPTION_VERBOSE]) {
        check_result_print(generator, result);
    }
    if (is_met) {
        print_harm(outcome->texts, run);
    } else {
        print_miss(outcome, result);
    }
    result->status = is_met     ? STATUS_OK
                     : is_shown ? STATUS_NO_VERDICT
                                : status_of_miss(outcome, result->status);
    run->expected = REPORT_FAILS;
    run->as_expected = is_met;
}
