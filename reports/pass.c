#include "reports/pass.h"

#include "reports/checklist.h"
#include "reports/matrix.h"
#include "reports/timeline.h"
#include "reports/windows.h"
#include "sim/os/escape.h"
#include "sim/os/words.h"
#include "sinks/base/check.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#define PLACES_SHOWN 3u /* of those that never ran; the most telling come first */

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

static void print_label(FILE *file, const char *label)
{
    const int padding = (int)strlen("not tested") - (int)strlen(label);
    (void)fprintf(file, "  %s:%*s ", label, padding > 0 ? padding : 0, "");
}

void report_pass_line(FILE *file, const char *label, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    const int size = vsnprintf(NULL, 0, format, arguments);
    va_end(arguments);
    CHECK(size >= 0);
    char *text = malloc((size_t)size + 1);
    if (text != NULL) {
        va_start(arguments, format);
        (void)vsnprintf(text, (size_t)size + 1, format, arguments);
        va_end(arguments);
    }
    print_label(file, label);
    (void)escape_terminal(file, text != NULL ? text : "(no memory for this line)", SIZE_MAX);
    (void)fputc('\n', file);
    free(text);
}

static void print_each(FILE *file, const char *label, const char *const *texts, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        report_pass_line(file, label, "%s", texts[i]);
    }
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
    print_label(file, "tried");
    (void)fputs("up to ", file);
    print_count(
        file, tried->rows, scope->is_of_worker && !scope->is_of_job ? "message" : "record", "s");
    if (!scope->is_of_job) {

        (void)fputs(tried->outage_ns > 0 ? ", " : " and ", file);
        print_count(file, tried->subtasks, scope->is_of_worker ? "instance" : "subtask", "s");
    }

    if (tried->outage_ns > 0) {
        char duration[REPORT_DURATION_SIZE];
        report_duration(tried->outage_ns, duration);
        (void)fprintf(file, " and outages of %s", duration);
    }
    (void)fputs("; ", file);
    print_count(file, tried->crashes, "crash", "es");
    (void)fputs(scope->is_of_job ? " of the cluster, " : ", ", file);
    if (!scope->is_of_worker) {
        print_count(file, tried->rescales, "rescale", "s");
        (void)fputs(", ", file);
    }
    print_count(file, tried->rejections, "rejected row", "s");
    (void)fputc('\n', file);
}

void report_pass_covers(FILE *file, const struct report_scope *scope)
{
    if (scope->covers_or_null != NULL) {
        report_pass_line(file, "covers", "%s", scope->covers_or_null);
    }
}

void report_pass_share(const struct report_code_share *share, char text[REPORT_SHARE_SIZE])
{
    char lines[REPORT_NUMBER_SIZE];
    report_number(share->lines, lines);
    const int size =
        snprintf(text,
                 REPORT_SHARE_SIZE,
                 "%" PRIu64 " %% of %s lines",
                 share->lines == 0 ? 0 : UINT64_C(100) * share->lines_run / share->lines,
                 lines);
    if (share->handlers > 0) {
        (void)snprintf(text + size,
                       REPORT_SHARE_SIZE - (size_t)size,
                       ", and %" PRIu32 " of %" PRIu32 " exception handlers",
                       share->handlers_run,
                       share->handlers);
    }
}

static void print_code_run(FILE *file, const struct report_scope *scope)
{
    if (scope->code_run.lines > 0) {
        char text[REPORT_SHARE_SIZE];
        report_pass_share(&scope->code_run, text);
        report_pass_line(file, "ran", "%s", text);
    }
}

static void print_never_ran(FILE *file, const struct report_scope *scope)
{
    if (scope->coverage_remark_or_null != NULL) {
        report_pass_line(file, "never ran", "%s", scope->coverage_remark_or_null);
    }
    for (size_t i = 0; i < scope->never_ran_count && i < PLACES_SHOWN; i++) {
        report_pass_line(file, "never ran", "%s", scope->never_ran[i].words);
    }
}

void report_pass_never_ran(FILE *file, const struct report_scope *scope)
{
    print_code_run(file, scope);
    if (scope->never_ran_count == 0) {
        print_never_ran(file, scope);
    }
    for (size_t i = 0; i < scope->never_ran_count; i++) {
        (void)fputs(i == 0 ? "  never ran:\n    " : "    ", file);
        (void)escape_terminal(file, scope->never_ran[i].words, SIZE_MAX);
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
                                        "checkpoints-enabled",
                                        "auto-restart",
                                        "manual-restart",
                                        "exactly-once-barriers",
                                        "partitioned-input",
                                        "latest-state"};
    for (size_t name = 0; name < ARRAY_COUNT(names); name++) {
        for (size_t i = 0; i < run->condition_count; i++) {
            const struct report_condition *condition = &run->conditions[i];
            if (strcmp(condition->name, names[name]) == 0 && is_in_state(condition, "assumed")) {
                report_pass_line(file, "not tested", "whether %s", condition->sentence);
                break;
            }
        }
    }
}

void report_pass_breaches(FILE *file, const struct report_run *run)
{
    for (size_t i = 0; i < run->condition_count; i++) {
        const struct report_condition *condition = &run->conditions[i];
        const struct number runs = grouped(condition->breach_runs);
        if (condition->breach_or_null != NULL) {
            report_pass_line(file,
                             "LIFTED",
                             "%s, in %s run%s: %s",
                             condition->name,
                             runs.text,
                             plural(condition->breach_runs),
                             condition->breach_or_null);
        } else if (is_in_state(condition, "not ensured")) {
            report_pass_line(file, "LIFTED", "%s, by your settings or records", condition->name);
        } else if (is_in_state(condition, "lifted")) {
            const bool has_base =
                run->scope_or_null != NULL && run->scope_or_null->change_or_null != NULL;
            report_pass_line(file,
                             "LIFTED",
                             "%s, by --without%s",
                             condition->name,
                             has_base ? " or by the change" : "");
        }
    }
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
        report_pass_line(file,
                         "restarts",
                         "%sthe %s caused %s, %s of them when %s",
                         scope->tried.outage_ns > 0 ? "under injected errors, " : "",
                         report_subject(scope),
                         total.text,
                         part.text,
                         most->name);
    }
}

static void print_stops(FILE *file, const struct report_run *run)
{
    for (size_t i = 0; i < run->condition_count; i++) {
        const struct report_condition *condition = &run->conditions[i];
        const struct number stops = grouped(condition->stops);
        if (condition->stops > 0) {
            report_pass_line(file,
                             "not judged",
                             "the job ended for good in %s run%s as %s allows",
                             stops.text,
                             plural(condition->stops),
                             condition->name);
        }
    }
}

/* What this check could not reach, besides the gaps of its contract and budget. */
static void print_limits(FILE *file, const struct report_run *run)
{
    static const char label[] = "not tested";
    const struct report_scope *scope = run->scope_or_null;
    print_each(file, label, scope->limits, scope->limit_count);
    if (run->runs == 1) {
        report_pass_line(file, label, "other seeds: only one ran (for more, use --seeds 1-N)");
    }
    if (run->shard_count > 1) {
        report_pass_line(file,
                         label,
                         "the other shards: this is shard %" PRIu32 " of %" PRIu32,
                         run->shard_index,
                         run->shard_count);
    }
    if (run->refused > 0) {
        report_pass_line(
            file, label, "refused in %" PRIu64 " more runs: %s", run->refused, run->refusal);
    }
    if (run->limited > 0) {
        report_pass_line(
            file, label, "a limit ended %" PRIu64 " more runs: %s", run->limited, run->limit);
    }
    if (scope->agreed < scope->repeated) {
        report_pass_line(file,
                         label,
                         "%" PRIu32 " of %" PRIu32 " runs differed when they were repeated",
                         scope->repeated - scope->agreed,
                         scope->repeated);
    }
}

/* A worker's notes say where its messages went. Those that count a sink's runs limit nothing. */
static void print_notes(FILE *file, const struct report_scope *scope, bool is_brief)
{
    for (size_t i = 0; i < scope->note_count; i++) {
        const struct report_count *note = &scope->notes[i];
        const struct number runs = grouped(note->count);
        if (note->count == 0) {
            report_pass_line(file, "not judged", "%s", note->name);
        } else if (!is_brief || scope->is_of_worker) {
            report_pass_line(
                file, "not judged", "%s (%s run%s)", note->name, runs.text, plural(note->count));
        }
    }
}

void report_pass_terms(FILE *file, const struct report_run *run)
{
    const struct report_scope *scope = run->scope_or_null;
    report_pass_covers(file, scope);
    for (size_t i = 0; i < run->condition_count; i++) {
        const struct report_condition *condition = &run->conditions[i];
        report_pass_line(file,
                         condition->is_exception ? "exception" : "condition",
                         "%s (%s): %s",
                         condition->name,
                         condition->state,
                         condition->sentence);
    }
    print_each(file, "not tested", scope->untested, scope->untested_count);
    for (size_t i = 0; i < run->kind_count; i++) {
        if (run->kinds[i].count == 0) {
            report_pass_line(file, "not tested", "the fault \"%s\"", run->kinds[i].name);
        }
    }
    print_notes(file, scope, false);
    report_pass_breaches(file, run);
    print_limits(file, run);
    print_restarts(file, scope);
    print_stops(file, run);
}

/* The kinds of harm that some oracle looked for. */
static void print_judged(FILE *file, const struct report_run *run)
{
    static const struct {
        const char *name;
        const char *oracles; /* separated by spaces */
    } harms[] = {{"loss", "at-least-once"},
                 {"duplicates", "exactly-once-write effectively-once"},
                 {"wrong values", "value-intact"},
                 {"older versions", "latest-per-key"},
                 {"order", "order-per-key"},
                 {"stalls", "liveness"},
                 {"leaks", "no-leak"}};
    char list[128] = "";
    for (size_t harm = 0; harm < ARRAY_COUNT(harms); harm++) {
        bool is_judged = false;
        for (size_t i = 0; i < run->oracle_count; i++) {
            is_judged |= words_contain(harms[harm].oracles, bytes_of_text(run->oracles[i]));
        }
        const size_t size = strlen(list);
        if (is_judged) {
            (void)snprintf(list + size, sizeof list - size, ", %s", harms[harm].name);
        }
    }
    const char *places = run->scope_or_null->places_or_null;
    if (list[0] != '\0') {
        report_pass_line(file,
                         "judged",
                         "%s%s%s",
                         list + strlen(", "),
                         places == NULL ? "" : "; in ",
                         places == NULL ? "" : places);
    }
}

/* A worker may drop such a message in silence, and that is no finding. */
static void print_bad_messages(FILE *file, const struct report_run *run)
{
    for (size_t i = 0; i < run->condition_count; i++) {
        if (strcmp(run->conditions[i].name, "bad-messages") == 0) {
            report_pass_line(file, "not judged", "whether a malformed or rejected message is kept");
        }
    }
}

static void print_extent(FILE *file, const struct report_run *run, bool is_brief)
{
    const struct report_scope *scope = run->scope_or_null;
    report_pass_covers(file, scope);
    print_judged(file, run);
    (is_brief ? report_windows_brief : report_windows_text)(file, scope->windows_or_null);
    report_pass_breaches(file, run);
    print_limits(file, run);
}

static void print_program(FILE *file, const struct report_run *run, bool is_brief)
{
    const struct report_scope *scope = run->scope_or_null;
    print_settings(file, run);
    print_code_run(file, scope);
    print_never_ran(file, scope);
    if (!is_brief) {
        print_restarts(file, scope);
    }
    print_stops(file, run);
    print_notes(file, scope, is_brief);
}

static void print_fixed(FILE *file, const struct report_run *run, bool is_brief)
{
    const struct report_scope *scope = run->scope_or_null;
    if (!is_brief || scope->checklist_or_null == NULL) {
        report_pass_tried(file, scope);
    }
    if (scope->checklist_or_null != NULL && scope->checklist_or_null->is_asked_for) {
        report_checklist_lines(file, scope->checklist_or_null);
    } else if (scope->checklist_or_null != NULL) {
        report_checklist_summary(file, scope->checklist_or_null);
    }
    print_each(file, "not tested", scope->gaps, scope->gap_count);
    print_bad_messages(file, run);
}

void report_pass_own_lines(FILE *file, const struct report_run *run)
{
    print_extent(file, run, true);
    print_program(file, run, true);
}

void report_pass_fixed_lines(FILE *file, const struct report_run *run)
{
    print_fixed(file, run, true);
}

void report_pass_lines(FILE *file, const struct report_run *run, bool is_brief)
{
    if (is_brief) {
        report_pass_own_lines(file, run);
        report_pass_fixed_lines(file, run);
        return;
    }
    print_extent(file, run, false);
    print_fixed(file, run, false);
    print_program(file, run, false);
    (void)fprintf(file,
                  "  --verbose lists the other conditions, %sand all that was not tested.\n",
                  run->scope_or_null->never_ran_count > PLACES_SHOWN ? "more code that never ran, "
                                                                     : "");
}
