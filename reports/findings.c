#include "reports/findings.h"

#include "reports/dead_tasks.h"
#include "reports/matrix.h"
#include "reports/pass.h"
#include "sim/os/escape.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

static int compare(const void *a, const void *b)
{
    const struct report_violation *left = a;
    const struct report_violation *right = b;
    if (left->is_of_plan != right->is_of_plan) {
        return left->is_of_plan ? -1 : 1;
    }
    if ((left->summary.library == NULL) != (right->summary.library == NULL)) {
        return left->summary.library == NULL ? -1 : 1;
    }
    if (left->severity != right->severity) {
        return left->severity < right->severity ? -1 : 1;
    }
    if (dead_tasks_include(left) != dead_tasks_include(right)) {
        return dead_tasks_include(left) ? 1 : -1;
    }
    if (left->seed != right->seed) {
        return left->seed < right->seed ? -1 : 1;
    }
    return strcmp(left->cause_or_null != NULL ? left->cause_or_null : left->oracles[0],
                  right->cause_or_null != NULL ? right->cause_or_null : right->oracles[0]);
}

void report_findings_sort(struct report_violation *violations, size_t count)
{
    qsort(violations, count, sizeof *violations, compare);
}

bool report_accepted_occurred(const struct report_accepted *accepted)
{
    return accepted->runs > 0 || accepted->first_seed > 0 || accepted->is_of_plan;
}

void report_judge_plan(struct report_run *run)
{
    for (size_t i = 0; i < run->violation_count; i++) {
        if (run->violations[i].is_of_plan) {
            run->verdict = REPORT_FAILS;
            run->as_expected = false;
        }
    }
}

struct report_violation report_of_question(struct text_pool *texts,
                                           const struct report_question *question)
{
    static const char *const oracles[] = {REPORT_ORACLE_QUESTION};
    struct report_source *source = NULL;
    if (question->file != NULL) {
        const char *slash = strrchr(question->file, '/');
        const char *name = slash != NULL ? slash + 1 : question->file;
        source = text_memory(texts, 1, sizeof *source);
        *source = (struct report_source){question->file,
                                         question->line,
                                         question->line,
                                         text_format(texts, "%s:%" PRIu32, name, question->line)};
    }
    return (struct report_violation){
        .is_question = true,
        .oracles = oracles,
        .oracle_count = 1,
        .subject = "the run",
        .tape = "",
        .decisive = "",
        .command = "",
        .message = question->text,
        .cause_or_null = question->id,
        .triggers_or_null = question->triggers,
        .summary = {.title = question->text,
                    .remedy = question->remedy,
                    .expected = question->expected,
                    .stored = question->stored},
        .source_or_null = source,
    };
}

void report_judge_questions(struct report_run *run)
{
    if (run->question_count > 0 && run->verdict == REPORT_HOLDS) {
        run->verdict = REPORT_INCONCLUSIVE;
        run->as_expected = false;
    }
}

bool report_lacks_only_answers(const struct report_run *run)
{
    return run->question_count > 0 && run->verdict == REPORT_INCONCLUSIVE &&
           run->shortfall_count == 0 && run->limited == 0;
}

bool report_has_causes(const struct report_run *run)
{
    for (size_t i = 0; i < run->violation_count; i++) {
        if (run->violations[i].cause_or_null != NULL) {
            return true;
        }
    }
    return report_accepted_count(run) > 0;
}

size_t report_accepted_count(const struct report_run *run)
{
    size_t count = 0;
    for (size_t i = 0; i < run->accepted_count; i++) {
        count += report_accepted_occurred(&run->accepted[i]) ? 1 : 0;
    }
    return count;
}

void report_accepted_clause(FILE *file, const struct report_run *run)
{
    const size_t count = report_accepted_count(run);
    if (count > 0) {
        (void)fprintf(file, " except for %zu accepted finding%s", count, count == 1 ? "" : "s");
    }
}

static void print_runs(FILE *file, uint64_t runs)
{
    char number[REPORT_NUMBER_SIZE];
    report_number(runs, number);
    (void)fprintf(file, "%s run%s", number, runs == 1 ? "" : "s");
}

static void print_occurred(FILE *file, const struct report_accepted *accepted)
{
    (void)fputs("  accepted:   ", file);
    (void)escape_terminal(file, accepted->cause, SIZE_MAX);
    (void)fputs(" (", file);
    if (accepted->runs > 0) {
        print_runs(file, accepted->runs);
        if (accepted->first_seed > 0) {
            (void)fprintf(file, ", first at seed %" PRIu64, accepted->first_seed);
        }
    } else {
        (void)fputs(accepted->is_of_plan ? "in the plan" : "only in a saved failure", file);
    }
    (void)fputs(")\n                ", file);
    (void)escape_terminal(file, accepted->reason, SIZE_MAX);
    (void)fputc('\n', file);
    if (!accepted->is_narrow && accepted->triggers_or_null != NULL) {
        (void)fputs("                this accepts any trigger; for those seen, write ", file);
        (void)escape_terminal(file, accepted->cause, SIZE_MAX);
        (void)fprintf(file, "[%s]\n", accepted->triggers_or_null);
    }
}

bool report_accepted_is_used(const struct report_run *run, const struct report_accepted *entry)
{
    const char *cause = entry->cause;
    bool is = report_accepted_occurred(entry) || entry->is_answer;
    for (size_t i = 0; i < run->violation_count; i++) {
        is |= run->violations[i].cause_or_null != NULL &&
              strcmp(run->violations[i].cause_or_null, cause) == 0;
    }
    for (size_t i = 0; i < run->question_count; i++) {
        is |= strcmp(run->questions[i].cause_or_null, cause) == 0;
    }
    return is;
}

static void print_not_seen(FILE *file, const struct report_run *run)
{
    size_t count = 0;
    for (size_t i = 0; i < run->accepted_count; i++) {
        if (!report_accepted_is_used(run, &run->accepted[i])) {
            (void)fputs(count++ == 0 ? "  not seen:   " : ", ", file);
            (void)escape_terminal(file, run->accepted[i].cause, SIZE_MAX);
        }
    }
    if (count > 0) {
        (void)fputs(" did not occur in ", file);
        print_runs(file, run->runs);
        (void)fputs("; once a finding is fixed, remove the line that accepts it\n", file);
    }
}

static void print_ids(FILE *file, const struct report_run *run, const char *label, bool of_answers)
{
    size_t count = 0;
    for (size_t i = 0; i < run->accepted_count; i++) {
        const struct report_accepted *at = &run->accepted[i];
        if (of_answers ? at->is_answer : report_accepted_occurred(at)) {
            (void)fputs(count++ == 0 ? label : ", ", file);
            (void)escape_terminal(file, at->cause, SIZE_MAX);
        }
    }
    (void)fputs(count > 0 ? "\n" : "", file);
}

static void print_answers(FILE *file, const struct report_run *run)
{
    print_ids(file, run, "  answered:   ", true);
    for (size_t i = 0; i < run->accepted_count; i++) {
        const struct report_accepted *answer = &run->accepted[i];
        if (answer->narrower_or_null != NULL) {
            report_pass_line(file,
                             "too broad",
                             "%s answers more than was asked; write %s",
                             answer->cause,
                             answer->narrower_or_null);
        }
    }
}

void report_accepted_brief(FILE *file, const struct report_run *run)
{
    print_ids(file, run, "  accepted:   ", false);
    print_answers(file, run);
    print_not_seen(file, run);
}

void report_accepted_lines(FILE *file, const struct report_run *run)
{
    print_answers(file, run);
    for (size_t i = 0; i < run->accepted_count; i++) {
        if (report_accepted_occurred(&run->accepted[i])) {
            print_occurred(file, &run->accepted[i]);
        }
    }
    if (run->accepted_runs > 0) {
        (void)fputs("  affected:   ", file);
        print_runs(file, run->accepted_runs);
        (void)fputs(" had only accepted findings, which cut ", file);
        print_runs(file, run->cut_short);
        (void)fputs(" short\n", file);
    }
    print_not_seen(file, run);
}
