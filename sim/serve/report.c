/* Sums up served runs. A run that injected nothing, or whose client stopped as it may, does not count,
 * but only makes the whole inconclusive if no other run counts. */
#include "sim/serve/report.h"

#include "sim/serve/evidence.h"
#include "sim/sweep/output.h"
#include "sim/sweep/result_page.h"
#include "sim/sweep/run_reports.h"

#include <inttypes.h>

static bool is_better_example(const struct served_report *report,
                              const struct served_verdict *verdict)
{
    const struct served_verdict *example = &report->example;
    if (report->runs == 0 || (verdict->verdict == REPORT_FAILS && report->failed == 0)) {
        return true;
    }
    if (served_report_has_failure(report)) {
        return false;
    }
    return verdict->has_given_up ||
           (!verdict->may_stop &&
            (example->may_stop || verdict->judged.count < example->judged.count));
}

bool served_report_add(struct served_report *report,
                       const char *label,
                       const struct served_verdict *verdict)
{
    struct text_pool *pool = &report->session->texts;
    const bool fails = verdict->verdict == REPORT_FAILS;
    const bool is_example = is_better_example(report, verdict);
    if (is_example) {
        report->example = *verdict;
        report->reduction.faults = verdict->faults;
    }
    report->runs++;
    report->passed += verdict->verdict == REPORT_NO_VIOLATION;
    report->failed += fails;
    report->stopped += verdict->may_stop;
    report->limited += verdict->is_limit;
    report->with_faults += verdict->faults.count > 0;
    report->requests += verdict->requests;
    report->digest = digest_fold(report->digest, verdict->digest);
    if (verdict->verdict == REPORT_INCONCLUSIVE && !verdict_is_void(verdict) &&
        (report->doubt_or_null == NULL || (is_example && verdict->has_given_up))) {
        report->doubt_or_null = verdict->message;
    }
    for (size_t i = 0; i < verdict->notes.count; i++) {
        if (!lines_contain(report->notes, verdict->notes.items[i])) {
            lines_add(&report->notes, pool, verdict->notes.items[i]);
        }
    }
    const bool explains = verdict->verdict == REPORT_INCONCLUSIVE;
    (void)printf("%s: %s%s%s (%s)\n",
                 label,
                 verdict->may_stop
                     ? "stopped"
                     : report_verdict_words(&(struct report_run){.verdict = verdict->verdict}),
                 explains ? ": " : "",
                 explains ? verdict->message : "",
                 verdict->counts);
    (void)fflush(stdout);
    return is_example;
}

/* How reliably the example's faults repeat it, and where it is kept. */
static struct lines repetition_of(const struct served_report *report)
{
    struct text_pool *pool = &report->session->texts;
    const struct reduction *reduction = &report->reduction;
    struct lines lines = {0};
    if (reduction->confirmations > 0) {
        const char *faults = reduction->faults.count == 0
                                 ? "without faults"
                                 : text_format(pool,
                                               "with %zu of the %zu faults",
                                               reduction->faults.count,
                                               report->example.faults.count);
        lines_add(&lines,
                  pool,
                  text_format(pool,
                              "%s it reproduced in %" PRIu32 " of %" PRIu32 " runs",
                              faults,
                              reduction->reproduced,
                              reduction->confirmations));
    }
    if (report->history_or_null != NULL) {
        lines_add(&lines,
                  pool,
                  text_format(pool,
                              "history: %s judge %s --trace",
                              text_shell_word(pool, report->session->options->program),
                              text_shell_word(pool, report->history_or_null)));
    }
    return lines;
}

static void
add_all(struct lines *lines, struct text_pool *pool, const char *prefix, struct lines more)
{
    for (size_t i = 0; i < more.count; i++) {
        lines_add(lines, pool, text_format(pool, "%s%s", prefix, more.items[i]));
    }
}

/* A client that gave up has broken no oracle, so its run is told in the notes. */
static struct lines notes_of(const struct served_report *report, enum report_verdict verdict)
{
    struct text_pool *pool = &report->session->texts;
    const struct served_verdict *example = &report->example;
    struct lines notes = {0};
    add_all(&notes, pool, "", report->notes);
    add_all(&notes, pool, "", report->coverage);
    if (report->with_faults == 0) {
        lines_add(&notes, pool, "no run had a fault");
    }
    if (report->stopped > 0) {
        lines_add(&notes,
                  pool,
                  text_format(pool,
                              "runs in which the client stopped with an error, as it may: %" PRIu64,
                              report->stopped));
    }
    if (verdict == REPORT_INCONCLUSIVE && (example->has_given_up || example->may_stop)) {
        lines_add(&notes, pool, text_format(pool, "the client gave up: %s", example->message));
        add_all(&notes, pool, "  ", example->story);
        add_all(&notes, pool, "  fault: ", report->reduction.faults);
        add_all(&notes, pool, "  ", repetition_of(report));
        if (report->command_or_null != NULL) {
            lines_add(&notes, pool, text_format(pool, "  replay: %s", report->command_or_null));
        }
    }
    return notes;
}

static struct report_violation violation_of(const struct served_report *report)
{
    const struct served_verdict *failure = &report->example;
    const struct lines faults = report->reduction.faults;
    const struct lines notes = repetition_of(report);
    return (struct report_violation){
        .oracles = failure->broken.items,
        .oracle_count = failure->broken.count,
        .subject = failure->subject,
        .seed = failure->seed,
        .tape = lines_join(faults, &report->session->texts, ","),
        .deviations = (uint32_t)faults.count,
        .deviations_found = (uint32_t)failure->faults.count,
        .message = failure->message,
        .decisive = "",
        .command = report->command_or_null == NULL ? "" : report->command_or_null,
        .choices = faults.items,
        .choice_count = faults.count,
        .notes = notes.items,
        .note_count = notes.count,
        .story = failure->story.items,
        .story_count = failure->story.count,
        .chain = failure->story.items,
        .chain_count = failure->story.count,
        .chain_of_or_null = failure->record == 0 ? "the client's requests" : NULL,
        .failing_or_null = report->reduced.requests > 0 ? report->reduced.diagram_or_null
                                                        : failure->diagram_or_null,
        .passing_or_null = report->nearest.diagram_or_null,
    };
}

/* The terminal counts the oracles that no served run has evidence for, and the files name them. */
static struct lines
not_judged_of(const struct served_verdict *verdict, bool names_all, struct text_pool *pool)
{
    struct lines lines = {0};
    size_t counted = 0;
    for (size_t i = 0; i < verdict->not_judged.count; i++) {
        const char *reason = verdict->reasons.items[i];
        if (names_all || strcmp(reason, EVIDENCE_NEEDS_ENGINE) != 0) {
            lines_add(
                &lines, pool, text_format(pool, "%s: %s", verdict->not_judged.items[i], reason));
        } else {
            counted++;
        }
    }
    if (counted > 0) {
        lines_add(&lines,
                  pool,
                  text_format(pool, "each of %zu other oracles " EVIDENCE_NEEDS_ENGINE, counted));
    }
    return lines;
}

static enum status
publish(const struct served_report *report, enum report_verdict verdict, const char *doubt)
{
    struct text_pool *pool = &report->session->texts;
    const struct served_verdict *example = &report->example;
    const struct report_violation violation = violation_of(report);
    const struct lines notes = notes_of(report, verdict);
    const struct lines brief = not_judged_of(example, false, pool);
    const struct lines whole = not_judged_of(example, true, pool);
    struct report_run run = {
        .scenario = report->name,
        .profile = profile_name(example->profile),
        .seeds = report->seeds,
        .runs = report->runs,
        .counted = report->passed + report->failed,
        .events = report->requests,
        .expected = REPORT_NO_VIOLATION,
        .verdict = verdict,
        .violations = &violation,
        .violation_count = verdict == REPORT_FAILS,
        .digest = report->digest,
        .expected_oracle = "",
        .shard_index = 1,
        .shard_count = 1,
        .violating = report->failed,
        .limited = report->limited,
        .refusal = "",
        .limit = report->limited > 0 ? doubt : "",
        .as_expected = verdict == REPORT_NO_VIOLATION,
        .file = "",
        .oracles = example->judged.items,
        .oracle_count = example->judged.count,
        .crashes.name = "crash",
        .not_judged = brief.items,
        .not_judged_count = brief.count,
        .shortfalls = &doubt,
        .shortfall_count = verdict == REPORT_INCONCLUSIVE,
        .notes = notes.items,
        .note_count = notes.count,
    };
    (void)printf("\n");
    report_text_served(
        stdout, &run, served_settings_guarantee_name(example->guarantee), output_style());
    run.not_judged = whole.items;
    run.not_judged_count = whole.count;
    const enum status page = result_page_write(report->session, &run);
    return status_worse(page, run_reports_write(report->session, &run, 1, NULL));
}

enum status served_report_finish(const struct served_report *report)
{
    const char *doubt = report->doubt_or_null != NULL ? report->doubt_or_null
                        : report->stopped > 0         ? "the client finished no run that had faults"
                                                      : "no fault fired; try more seeds";
    const bool passes = report->doubt_or_null == NULL && report->passed > 0;
    const enum report_verdict verdict = report->failed > 0 ? REPORT_FAILS
                                        : passes           ? REPORT_NO_VIOLATION
                                                           : REPORT_INCONCLUSIVE;
    const enum status status = verdict == REPORT_NO_VIOLATION ? STATUS_OK : STATUS_BROKEN;
    return status_worse(report->limited > 0 ? STATUS_INTERNAL : status,
                        publish(report, verdict, doubt));
}
