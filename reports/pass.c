#include "reports/pass.h"

#include "reports/escape.h"
#include "reports/matrix.h"
#include "reports/timeline.h"
#include "sinks/base/check.h"

#include <inttypes.h>
#include <stdarg.h>
#include <string.h>

#define ITEM_SIZE 1024
#define ITEM_MAX  240 /* characters */
#define COLUMNS   104 /* before the count of the rest */

/* The condition that is named; each guarantee of a job with state rests on it. */
#define LEADING_CONDITION "latest-state"

struct number {
    char text[REPORT_NUMBER_SIZE];
};

/* "2,310". */
static struct number grouped(uint64_t value)
{
    struct number number = {0};
    report_number(value, number.text);
    return number;
}

static void print_count(FILE *file, uint64_t count, const char *noun, const char *plural_ending)
{
    const struct number number = grouped(count);
    (void)fprintf(file, "%s %s%s", number.text, noun, count == 1 ? "" : plural_ending);
}

static const char *plural(uint64_t count)
{
    return count == 1 ? "" : "s";
}

/* --- a line of items --------------------------------------------------------------------------- */

struct line {
    FILE *file;
    const char *label;
    const char *separator;
    bool is_whole; /* no item may be left out */
    size_t column; /* 0: nothing is printed yet */
    size_t left_out;
};

static size_t print_label(FILE *file, const char *label)
{
    const int padding = (int)strlen("not tested") - (int)strlen(label);
    return (size_t)fprintf(file, "  %s:%*s ", label, padding > 0 ? padding : 0, "");
}

static void add(struct line *line, const char *format, ...) PRINTF_LIKE(2, 3);
static void add(struct line *line, const char *format, ...)
{
    char item[ITEM_SIZE];
    va_list arguments;
    va_start(arguments, format);
    (void)vsnprintf(item, sizeof item, format, arguments);
    va_end(arguments);
    if (line->column == 0) {
        line->column = print_label(line->file, line->label);
    } else if (line->is_whole || (line->left_out == 0 && line->column + strlen(item) <= COLUMNS)) {
        line->column += (size_t)fprintf(line->file, "%s ", line->separator);
    } else {
        line->left_out++;
        return;
    }
    line->column += escape_terminal(line->file, item, ITEM_MAX);
}

static void finish(const struct line *line)
{
    if (line->left_out > 0) {
        (void)fprintf(line->file, "%s and %zu more", line->separator, line->left_out);
    }
    (void)fputs(line->column > 0 ? "\n" : "", line->file);
}

/* --- the lines --------------------------------------------------------------------------------- */

void report_pass_claim(FILE *file, const struct report_run *run)
{
    (void)fprintf(file, "%s, in ", run->scope_or_null->guarantee);
    print_count(file, run->runs - run->limited - run->refused, "run", "s");
}

void report_pass_tried(FILE *file, const struct report_scope *scope)
{
    const struct report_tried *tried = &scope->tried;
    (void)print_label(file, "tried");
    (void)fputs("up to ", file);
    print_count(file, tried->rows, "row", "s");
    (void)fputs(tried->outage_ns > 0 ? ", " : " and ", file);
    print_count(file, tried->subtasks, "subtask", "s");
    if (tried->outage_ns > 0) {
        char duration[REPORT_DURATION_SIZE];
        report_duration(tried->outage_ns, duration);
        (void)fprintf(file, " and outages of %s", duration);
    }
    (void)fputs("; ", file);
    print_count(file, tried->crashes, "crash", "es");
    (void)fputs(", ", file);
    print_count(file, tried->rescales, "rescale", "s");
    (void)fputs(", ", file);
    print_count(file, tried->rejections, "rejected row", "s");
    (void)fputc('\n', file);
}

static void print_untested(FILE *file, const struct report_run *run, bool is_whole)
{
    const struct report_scope *scope = run->scope_or_null;
    struct line line = {
        .file = file, .label = "not tested", .separator = ";", .is_whole = is_whole};
    for (size_t i = 0; i < scope->untested_count; i++) {
        add(&line, "%s", scope->untested[i]);
    }
    for (size_t i = 0; i < run->kind_count; i++) {
        if (run->kinds[i].count == 0) {
            add(&line, "the fault \"%s\"", run->kinds[i].name);
        }
    }
    finish(&line);
}

static void print_not_judged(FILE *file, const struct report_run *run)
{
    struct line line = {.file = file, .label = "not judged", .separator = ";"};
    for (size_t i = 0; i < run->not_judged_count; i++) {
        add(&line, "%s", run->not_judged[i]);
    }
    finish(&line);
}

static void print_never_ran(FILE *file, const struct report_scope *scope)
{
    struct line line = {.file = file, .label = "never ran", .separator = ","};
    if (scope->coverage_remark_or_null != NULL) {
        add(&line, "%s", scope->coverage_remark_or_null);
    }
    for (size_t i = 0; i < scope->never_ran_count; i++) {
        add(&line, "%s", scope->never_ran[i].words);
    }
    finish(&line);
}

void report_pass_never_ran(FILE *file, const struct report_scope *scope)
{
    if (scope->never_ran_count == 0) {
        print_never_ran(file, scope);
    }
    for (size_t i = 0; i < scope->never_ran_count; i++) {
        (void)fputs(i == 0 ? "  never ran:\n    " : "    ", file);
        (void)escape_terminal(file, scope->never_ran[i].words, ITEM_MAX);
        (void)fputc('\n', file);
    }
}

static bool is_in_state(const struct report_condition *condition, const char *state)
{
    return strcmp(condition->state, state) == 0;
}

/* The conditions that a setting of the job, its table or its service decides, by the harm of a mistake. */
static void print_settings(FILE *file, const struct report_run *run)
{
    static const char *const names[] = {"transaction-timeout",
                                        "acknowledged-kept",
                                        "commits-kept",
                                        "durable-prepare",
                                        "posix-or-hdfs",
                                        "exactly-once-barriers"};
    for (size_t name = 0; name < ARRAY_COUNT(names); name++) {
        for (size_t i = 0; i < run->condition_count; i++) {
            const struct report_condition *condition = &run->conditions[i];
            if (strcmp(condition->name, names[name]) == 0 && is_in_state(condition, "assumed")) {
                struct line line = {.file = file, .label = "make sure"};
                add(&line, "%s", condition->sentence);
                finish(&line);
                break;
            }
        }
    }
}

static void print_assumed(FILE *file, const struct report_run *run)
{
    const struct report_condition *leading = NULL;
    uint64_t conditions = 0;
    uint64_t exceptions = 0;
    uint64_t lifted = 0;
    for (size_t i = 0; i < run->condition_count; i++) {
        const struct report_condition *condition = &run->conditions[i];
        const bool is_assumed = is_in_state(condition, "assumed");
        lifted += is_in_state(condition, "lifted") ? 1 : 0;
        exceptions += is_assumed && condition->is_exception ? 1 : 0;
        if (is_assumed && !condition->is_exception) {
            const bool leads = conditions++ == 0 || strcmp(condition->name, LEADING_CONDITION) == 0;
            leading = leads ? condition : leading;
        }
    }
    (void)print_label(file, "assumes");
    if (leading != NULL) {
        (void)fprintf(file, "%.*s; ", (int)strcspn(leading->sentence, ","), leading->sentence);
        print_count(file, conditions - 1, "more condition", "s");
    } else {
        (void)fputs("no condition", file);
    }
    if (exceptions > 0) {
        (void)fputs(" and ", file);
        print_count(file, exceptions, "exception", "s");
    }
    if (lifted > 0) {
        (void)fprintf(file, "; %" PRIu64 " LIFTED by --without", lifted);
    }
    (void)fputc('\n', file);
}

static void
add_breach(struct line *line, const char *lead, const struct report_condition *condition)
{
    const struct number runs = grouped(condition->breach_runs);
    add(line,
        "%s%s: %s (%s run%s)",
        lead,
        condition->name,
        condition->breach_or_null,
        runs.text,
        plural(condition->breach_runs));
}

void report_pass_not_ensured(FILE *file, const struct report_run *run)
{
    struct line line = {.file = file, .label = "NOT ENSURED", .separator = ";", .is_whole = true};
    for (size_t i = 0; i < run->condition_count; i++) {
        const struct report_condition *condition = &run->conditions[i];
        if (is_in_state(condition, "not ensured") && condition->breach_or_null != NULL) {
            add_breach(&line, "", condition);
        } else if (is_in_state(condition, "not ensured")) {
            add(&line, "%s: %s", condition->name, condition->sentence);
        }
    }
    finish(&line);
}

static void print_restarts(FILE *file, const struct report_scope *scope)
{
    const struct report_count *most = scope->restarts;
    uint64_t all = 0;
    for (size_t i = 0; i < scope->restart_count; i++) {
        all += scope->restarts[i].count;
        most = scope->restarts[i].count > most->count ? &scope->restarts[i] : most;
    }
    if (all > 0) {
        const struct number total = grouped(all);
        const struct number part = grouped(most->count);
        struct line line = {.file = file, .label = "restarts"};
        add(&line,
            "%sthe sink caused %s, %s of them when %s",
            scope->tried.outage_ns > 0 ? "under injected errors, " : "",
            total.text,
            part.text,
            most->name);
        finish(&line);
    }
}

static void print_stops(FILE *file, const struct report_run *run)
{
    struct line line = {.file = file, .label = "stopped", .separator = ","};
    for (size_t i = 0; i < run->condition_count; i++) {
        const struct report_condition *condition = &run->conditions[i];
        const struct number stops = grouped(condition->stops);
        if (condition->stops > 0 && line.column == 0) {
            add(&line,
                "the job ended for good in %s run%s as %s allows",
                stops.text,
                plural(condition->stops),
                condition->name);
        } else if (condition->stops > 0) {
            add(&line, "in %s as %s allows", stops.text, condition->name);
        }
    }
    finish(&line);
}

/* Whatever else makes this pass worth less than it seems. */
static void print_cautions(FILE *file, const struct report_run *run)
{
    const struct report_scope *scope = run->scope_or_null;
    struct line line = {.file = file, .label = "caution", .separator = ";", .is_whole = true};
    for (size_t i = 0; i < scope->caution_count; i++) {
        add(&line, "%s", scope->cautions[i]);
    }
    for (size_t i = 0; i < run->condition_count; i++) {
        const struct report_condition *condition = &run->conditions[i];
        if (condition->breach_or_null != NULL && !is_in_state(condition, "not ensured")) {
            add_breach(&line, "outside the condition ", condition);
        }
    }
    if (run->runs == 1) {
        add(&line, "only one seed ran, which certifies nothing (for more, use --seeds 1-N)");
    }
    if (run->shard_count > 1) {
        add(&line, "this is shard %" PRIu32 " of %" PRIu32, run->shard_index, run->shard_count);
    }
    if (run->refused > 0) {
        add(&line, "refused in %" PRIu64 " more runs: %s", run->refused, run->refusal);
    }
    if (run->limited > 0) {
        add(&line, "a limit ended %" PRIu64 " more runs: %s", run->limited, run->limit);
    }
    if (scope->agreed < scope->repeated) {
        add(&line,
            "%" PRIu32 " of %" PRIu32 " runs differed when they were repeated",
            scope->repeated - scope->agreed,
            scope->repeated);
    }
    finish(&line);
}

static void print_notes(FILE *file, const struct report_scope *scope, bool is_whole)
{
    struct line line = {.file = file, .label = "notes", .separator = ";", .is_whole = is_whole};
    for (size_t i = 0; i < scope->note_count; i++) {
        const struct report_count *note = &scope->notes[i];
        const struct number runs = grouped(note->count);
        if (note->count > 0) {
            add(&line, "%s (%s run%s)", note->name, runs.text, plural(note->count));
        } else {
            add(&line, "%s", note->name);
        }
    }
    finish(&line);
}

void report_pass_terms(FILE *file, const struct report_run *run)
{
    const struct report_scope *scope = run->scope_or_null;
    for (size_t i = 0; i < run->condition_count; i++) {
        const struct report_condition *condition = &run->conditions[i];
        struct line line = {.file = file,
                            .label = condition->is_exception ? "exception" : "condition",
                            .is_whole = true};
        add(&line, "%s (%s): %s", condition->name, condition->state, condition->sentence);
        finish(&line);
    }
    print_untested(file, run, true);
    print_notes(file, scope, true);
    report_pass_not_ensured(file, run);
    print_cautions(file, run);
    print_restarts(file, scope);
    print_stops(file, run);
}

void report_pass_lines(FILE *file, const struct report_run *run)
{
    const struct report_scope *scope = run->scope_or_null;
    print_settings(file, run);
    report_pass_tried(file, scope);
    print_untested(file, run, false);
    print_not_judged(file, run);
    print_never_ran(file, scope);
    print_assumed(file, run);
    report_pass_not_ensured(file, run);
    print_cautions(file, run);
    print_restarts(file, scope);
    print_stops(file, run);
    print_notes(file, scope, false);
    (void)fputs("  --verbose and --json have the rest.\n", file);
}
