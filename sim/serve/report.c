/* Sums up served runs. A run that injected nothing, or whose client stopped as it may, does not count,
 * but only makes the whole inconclusive if no other run counts. */
#include "sim/serve/report.h"

#include "sim/sweep/result_page.h"
#include "sim/sweep/run_reports.h"

#include <inttypes.h>

#define NAMES_SHOWN_MAX 8u /* the report files name them all */

static const char *verdict_words(enum report_verdict verdict)
{
    return verdict == REPORT_NO_VIOLATION ? "no violation observed" : report_verdict_name(verdict);
}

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
                 verdict->may_stop ? "stopped" : verdict_words(verdict->verdict),
                 explains ? ": " : "",
                 explains ? verdict->message : "",
                 verdict->counts);
    (void)fflush(stdout);
    return is_example;
}

static struct lines failure_lines(const struct served_report *report)
{
    struct text_pool *pool = &report->session->texts;
    const struct reduction *reduction = &report->reduction;
    struct lines lines = {0};
    for (size_t i = 0; i < reduction->faults.count; i++) {
        lines_add(&lines, pool, text_format(pool, "fault: %s", reduction->faults.items[i]));
    }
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

static void print_lines(const char *prefix, struct lines lines)
{
    for (size_t i = 0; i < lines.count; i++) {
        (void)printf("%s%s\n", prefix, lines.items[i]);
    }
}

static void print_names(const char *title, struct lines names, struct text_pool *pool)
{
    if (names.count > NAMES_SHOWN_MAX) {
        (void)printf("%s %zu other oracles\n", title, names.count);
    } else if (names.count > 0) {
        (void)printf("%s %s\n", title, lines_join(names, pool, ", "));
    }
}

static void print_oracles(const struct served_verdict *verdict, struct text_pool *pool)
{
    print_names("judged:", verdict->judged, pool);
    for (size_t i = 0; i < verdict->reasons.count; i++) {
        const char *reason = verdict->reasons.items[i];
        struct lines names = {0};
        if (lines_contain((struct lines){verdict->reasons.items, i}, reason)) {
            continue;
        }
        for (size_t k = i; k < verdict->reasons.count; k++) {
            if (strcmp(verdict->reasons.items[k], reason) == 0) {
                lines_add(&names, pool, verdict->not_judged.items[k]);
            }
        }
        print_names(text_format(pool, "not judged (%s):", reason), names, pool);
    }
}

static void
print_summary(const struct served_report *report, enum report_verdict verdict, const char *doubt)
{
    const struct served_verdict *example = &report->example;
    (void)printf("\n");
    print_oracles(example, &report->session->texts);
    print_lines("", report->coverage);
    print_lines("scope: ", report->notes);
    if (served_report_has_failure(report) ||
        (example->may_stop && verdict != REPORT_NO_VIOLATION)) {
        (void)printf("\n%s: %s\n",
                     verdict == REPORT_FAILS ? example->broken.items[0] : "the client gave up",
                     example->message);
        print_lines("  ", example->story);
        print_lines("  ", failure_lines(report));
        if (report->command_or_null != NULL) {
            (void)printf("  repeat: %s\n", report->command_or_null);
        }
    }
    (void)printf(
        "\n%s: %s", served_settings_guarantee_name(example->guarantee), verdict_words(verdict));
    if (verdict == REPORT_INCONCLUSIVE) {
        (void)printf(": %s\n", doubt);
        return;
    }
    (void)printf(" in %" PRIu64 " of %" PRIu64 " run%s%s",
                 verdict == REPORT_FAILS ? report->failed : report->passed,
                 report->runs,
                 report->runs == 1 ? "" : "s",
                 report->with_faults == 0 ? ", without faults" : "");
    if (report->stopped > 0) {
        (void)printf("; in %" PRIu64 " the client stopped with an error, as it may",
                     report->stopped);
    }
    (void)printf("\n");
}

static struct report_violation violation_of(const struct served_report *report)
{
    const struct served_verdict *failure = &report->example;
    const struct lines lines = failure_lines(report);
    return (struct report_violation){
        .oracles = failure->broken.items,
        .oracle_count = failure->broken.count,
        .subject = failure->subject,
        .seed = failure->seed,
        .tape = lines_join(report->reduction.faults, &report->session->texts, ","),
        .deviations = (uint32_t)report->reduction.faults.count,
        .deviations_found = (uint32_t)failure->faults.count,
        .message = failure->message,
        .decisive = "",
        .command = report->command_or_null == NULL ? "" : report->command_or_null,
        .choices = lines.items,
        .choice_count = lines.count,
        .story = failure->story.items,
        .story_count = failure->story.count,
        .failing_or_null = report->reduced.requests > 0 ? report->reduced.diagram_or_null
                                                        : failure->diagram_or_null,
        .passing_or_null = report->nearest.diagram_or_null,
    };
}

static enum status
write_files(const struct served_report *report, enum report_verdict verdict, const char *doubt)
{
    struct text_pool *pool = &report->session->texts;
    const struct served_verdict *example = &report->example;
    const struct report_violation violation = violation_of(report);
    struct lines not_judged = {0};
    for (size_t i = 0; i < example->not_judged.count; i++) {
        lines_add(
            &not_judged,
            pool,
            text_format(pool, "%s: %s", example->not_judged.items[i], example->reasons.items[i]));
    }
    struct lines notes = {0};
    const struct lines parts[] = {report->notes,
                                  report->coverage,
                                  example->has_given_up ? example->story : notes,
                                  example->has_given_up ? failure_lines(report) : notes};
    for (size_t i = 0; i < ARRAY_COUNT(parts); i++) {
        for (size_t k = 0; k < parts[i].count; k++) {
            lines_add(&notes, pool, parts[i].items[k]);
        }
    }
    const struct report_run run = {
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
        .not_judged = not_judged.items,
        .not_judged_count = not_judged.count,
        .shortfalls = &doubt,
        .shortfall_count = verdict == REPORT_INCONCLUSIVE,
        .notes = notes.items,
        .note_count = notes.count,
    };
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
    print_summary(report, verdict, doubt);
    const enum status status = verdict == REPORT_NO_VIOLATION ? STATUS_OK : STATUS_BROKEN;
    return status_worse(report->limited > 0 ? STATUS_INTERNAL : status,
                        write_files(report, verdict, doubt));
}
