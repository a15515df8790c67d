#include "reports/failure.h"

#include "sinks/base/bytes.h"
#include "sinks/base/check.h"
#include "sinks/base/sha256.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define CHOICE_LINES   6
#define SUSPECTS_SHOWN 3u
#define SENTENCE_SHOWN 480u /* bytes; the JSON result has the rest */
#define ROW_SHOWN      160u

/* --- lines ------------------------------------------------------------------------------------- */

/* One line on its way. What memory has no room for is left out. */
struct line {
    char *text; /* NULL: empty, or memory is out */
    size_t size;
};

static void add(struct line *line, const char *format, ...) PRINTF_LIKE(2, 3);
static void add(struct line *line, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    const int more = vsnprintf(NULL, 0, format, arguments);
    va_end(arguments);
    CHECK(more >= 0);
    char *text = realloc(line->text, line->size + (size_t)more + 1);
    if (text == NULL) {
        return;
    }
    va_start(arguments, format);
    (void)vsnprintf(text + line->size, (size_t)more + 1, format, arguments);
    va_end(arguments);
    line->text = text;
    line->size += (size_t)more;
}

/* Hand it over: what has control characters is still one line. */
static void finish(struct line *line, enum failure_part part, void *context, failure_line *take)
{
    for (size_t i = 0; i < line->size; i++) {
        const unsigned char c = (unsigned char)line->text[i];
        if (c < 0x20 || c == 0x7f) {
            line->text[i] = ' ';
        }
    }
    take(context, part, line->text == NULL ? "" : line->text);
    free(line->text);
    *line = (struct line){0};
}

bool failure_needs_subject(const char *subject)
{
    return strncmp(subject, "lane ", strlen("lane ")) == 0 ||
           strncmp(subject, "identity ", strlen("identity ")) == 0;
}

static bool is_same_class(const struct report_violation *a, const struct report_violation *b)
{
    return a->class_or_null != NULL && b->class_or_null != NULL &&
           strcmp(a->class_or_null, b->class_or_null) == 0;
}

bool report_violation_breaks(const struct report_violation *violation, const char *oracle)
{
    for (size_t i = 0; i < violation->oracle_count; i++) {
        if (strcmp(violation->oracles[i], oracle) == 0) {
            return true;
        }
    }
    return false;
}

bool failure_repeats(const struct report_violation *violations, size_t index)
{
    const struct report_violation *later = &violations[index];
    for (const struct report_violation *earlier = violations;
         earlier < later && later->cause_or_null == NULL;
         earlier++) {
        const bool is_other_view = strcmp(earlier->oracles[0], later->oracles[0]) != 0 &&
                                   report_violation_breaks(later, earlier->oracles[0]);
        if (earlier->novelty == later->novelty && is_other_view && is_same_class(earlier, later)) {
            return true;
        }
    }
    return false;
}

static void add_message(struct line *line, const struct report_violation *violation)
{
    if (failure_needs_subject(violation->subject)) {
        add(line, "%s: ", violation->subject);
    }
    add(line, "%s", violation->message);
}

static void add_run(struct line *line, const struct report_violation *violation)
{
    if (violation->run_or_null != NULL) {
        add(line, "%s", violation->run_or_null);
    } else {
        add(line, "seed %" PRIu64, violation->seed);
    }
}

static void
take_choices(const struct report_violation *violation, void *context, failure_line *take)
{
    struct line line = {0};
    const size_t shown =
        violation->choice_count <= CHOICE_LINES ? violation->choice_count : CHOICE_LINES - 1;
    for (size_t i = 0; i < shown; i++) {
        add(&line, "      %s", violation->choices[i]);
        finish(&line, FAILURE_PART_PLAIN, context, take);
    }
    if (shown < violation->choice_count) {
        add(&line, "      and %zu more", violation->choice_count - shown);
        finish(&line, FAILURE_PART_PLAIN, context, take);
    }
}

static void take_oracles(const struct report_violation *violation,
                         enum failure_part part,
                         void *context,
                         failure_line *take)
{
    struct line line = {0};
    CHECK(violation->oracle_count > 0);
    add(&line, "  broken: %s", violation->oracles[0]);
    for (size_t i = 1; i < violation->oracle_count; i++) {
        add(&line, "%s %s", i == 1 ? "; in the same run:" : ",", violation->oracles[i]);
    }
    if (violation->novelty != REPORT_NOVELTY_NONE) {
        add(&line, " (%s)", report_novelty_name(violation->novelty));
    }
    finish(&line, part, context, take);
}

/* With a heading the lines are indented, also under an empty one, which is not printed. */
static void take_list(const char *heading_or_null,
                      const char *const *lines,
                      size_t count,
                      void *context,
                      failure_line *take)
{
    struct line line = {0};
    if (heading_or_null != NULL && heading_or_null[0] != '\0' && count > 0) {
        add(&line, "    %s", heading_or_null);
        finish(&line, FAILURE_PART_PLAIN, context, take);
    }
    for (size_t i = 0; i < count; i++) {
        add(&line, "    %s%s", heading_or_null != NULL ? "  " : "", lines[i]);
        finish(&line, FAILURE_PART_PLAIN, context, take);
    }
}

void failure_code_lines(const struct report_violation *violation, void *context, failure_line *take)
{
    struct line line = {0};
    if (violation->harm_or_null != NULL) {
        add(&line, "    the call: %s", violation->harm_or_null);
        finish(&line, FAILURE_PART_PLAIN, context, take);
    }
    if (violation->source_or_null != NULL) {
        add(&line, "    look at: %s", violation->source_or_null->words);
        finish(&line, FAILURE_PART_PLAIN, context, take);
    }
    for (size_t i = 0; i < violation->related_count; i++) {
        add(&line, "    %s", violation->related[i].words);
        finish(&line, FAILURE_PART_PLAIN, context, take);
    }
    for (size_t i = 0; i < violation->suspect_count && i < SUSPECTS_SHOWN; i++) {
        add(&line,
            "%s %s",
            i == 0 ? "    ran only in the failing run:" : ",",
            violation->suspects[i].words);
    }
    if (violation->suspect_count > SUSPECTS_SHOWN) {
        add(&line, ", and %zu more", violation->suspect_count - SUSPECTS_SHOWN);
    }
    if (violation->suspect_count > 0) {
        finish(&line, FAILURE_PART_PLAIN, context, take);
    }
}

static void
take_fact(const char *label, const char *text_or_null, void *context, failure_line *take)
{
    struct line line = {0};
    if (text_or_null != NULL) {
        add(&line, "    %s%s", label, text_or_null);
        finish(&line, FAILURE_PART_PLAIN, context, take);
    }
}

static void take_short(
    const char *label, const char *text_or_null, size_t size, void *context, failure_line *take)
{
    struct line line = {0};
    if (text_or_null == NULL || strlen(text_or_null) <= size) {
        take_fact(label, text_or_null, context, take);
        return;
    }
    while (size > 0 && ((unsigned char)text_or_null[size] & 0xc0) == 0x80) {
        size--;
    }
    add(&line, "    %s%.*s...", label, (int)size, text_or_null);
    finish(&line, FAILURE_PART_PLAIN, context, take);
}

static void take_change(const struct report_change *change, void *context, failure_line *take)
{
    if (change->is_in_base) {
        take_fact("base: ", "it has this finding too", context, take);
    }
    if (change->before != NULL) {
        take_fact("the builds first differ here", ":", context, take);
        take_fact("  base: ", change->before, context, take);
        take_fact("  now:  ", change->after, context, take);
    }
    if (change->lines != NULL) {
        take_fact(change->before != NULL ? "changed lines before that: "
                                         : "changed lines that ran: ",
                  change->lines,
                  context,
                  take);
    }
}

void failure_id_lines(const struct report_violation *violation, void *context, failure_line *take)
{
    struct line line = {0};
    if (violation->cause_or_null != NULL) {
        add(&line,
            "    %s: %s",
            violation->is_question ? "question" : "finding",
            violation->cause_or_null);
        if (violation->runs > 0) {
            add(&line, ", in %" PRIu64 " run%s", violation->runs, violation->runs == 1 ? "" : "s");
        }
        finish(&line, FAILURE_PART_PLAIN, context, take);
    }
    for (const char *at = violation->triggers_or_null; at != NULL && *at != '\0'; at++) {
        add(&line, "%s%c%s", line.size == 0 ? "    triggers: " : "", *at, *at == ',' ? " " : "");
    }
    if (line.size > 0) {
        finish(&line, FAILURE_PART_PLAIN, context, take);
    }
    if (violation->change_or_null != NULL) {
        take_change(violation->change_or_null, context, take);
    }
    if (violation->is_unconfirmed) {
        take_fact("unconfirmed: ",
                  "the check was interrupted before it could repeat this run",
                  context,
                  take);
    }
}

static void
take_settings(const struct report_violation *violation, void *context, failure_line *take)
{
    struct line line = {0};
    if (violation->settings_or_null != NULL) {
        add(&line, "    with: %s", violation->settings_or_null);
        finish(&line, FAILURE_PART_PLAIN, context, take);
    }
    take_list(NULL, violation->notes, violation->note_count, context, take);
    add(&line, "    ");
    add_run(&line, violation);
    if (violation->tape[0] != '\0') {
        add(&line,
            ", %" PRIu32 " %s (%" PRIu32 " as found):",
            violation->deviations,
            violation->deviations == 1 ? "choice" : "choices",
            violation->deviations_found);
    }
    finish(&line, FAILURE_PART_PLAIN, context, take);
    if (violation->tape[0] != '\0') {
        take_choices(violation, context, take);
    }
}

static void take_events(const struct report_violation *violation, void *context, failure_line *take)
{
    struct line line = {0};
    take_list("the changes of its key, as the destination applied them:",
              violation->summary.history,
              violation->summary.history_count,
              context,
              take);
    if (violation->chain_of_or_null != NULL && violation->chain_count > 0) {
        add(&line, "    the chain of %s:", violation->chain_of_or_null);
        finish(&line, FAILURE_PART_PLAIN, context, take);
    }
    take_list(violation->chain_of_or_null == NULL ? "the record's chain:" : "",
              violation->chain,
              violation->chain_count,
              context,
              take);
    if (violation->decisive[0] != '\0') {
        add(&line, "    decided by: %s", violation->decisive);
        finish(&line, FAILURE_PART_PLAIN, context, take);
    }
    take_list(violation->summary.is_injected ? "the exception, after an injected error:"
                                             : "the exception:",
              violation->exception,
              violation->exception_count,
              context,
              take);
    take_list(
        "the sink's blocked thread:", violation->stack, violation->stack_count, context, take);
}

/* A cause is told first, and the oracle, settings and choices of its run last. A violation of `run` has
 * no cause, and begins with those. */
void failure_lines(const struct report_violation *violation, void *context, failure_line *take)
{
    struct line line = {0};
    const struct report_summary *summary = &violation->summary;
    if (summary->title != NULL) {
        add(&line,
            "  %c%s%s",
            toupper((unsigned char)summary->title[0]),
            summary->title + 1,
            violation->is_question ? "" : ".");
        finish(&line,
               violation->is_question ? FAILURE_PART_PLAIN : FAILURE_PART_BROKEN,
               context,
               take);
        failure_id_lines(violation, context, take);
        for (size_t i = 0; i < violation->assumption_count; i++) {
            take_fact("it needs: ", violation->assumptions[i].text, context, take);
        }
        take_fact("a library's bug: ", summary->library, context, take);
        take_fact("remedy: ", summary->remedy, context, take);
        take_short("",
                   violation->is_question ? NULL : violation->message,
                   violation->is_of_plan ? SIZE_MAX : SENTENCE_SHOWN,
                   context,
                   take);
        take_short("why: ",
                   summary->why,
                   violation->is_of_plan ? SIZE_MAX : SENTENCE_SHOWN,
                   context,
                   take);
        take_fact("expected: ", summary->expected, context, take);
        take_fact("stored:   ", summary->stored, context, take);
        take_fact("it needs: ", summary->needs, context, take);
        take_fact("first difference: ", summary->parting, context, take);
        if (violation->outline_or_null != NULL) {
            take_fact("in this run: ", violation->outline_or_null->timing, context, take);
        }
        take_fact("it logged: ", summary->logged, context, take);
        failure_code_lines(violation, context, take);
        take_list(NULL, violation->known, violation->known_count, context, take);
        take_short("input: ", summary->row, ROW_SHOWN, context, take);
        if (violation->is_of_plan ||
            (violation->is_question && violation->outline_or_null == NULL)) {
            take_list(NULL, violation->notes, violation->note_count, context, take);
        } else if (violation->is_question) {
            take_events(violation, context, take);
            take_settings(violation, context, take);
        } else {
            take_events(violation, context, take);
            take_oracles(violation, FAILURE_PART_PLAIN, context, take);
            take_settings(violation, context, take);
        }
    } else {
        take_oracles(violation, FAILURE_PART_BROKEN, context, take);
        add(&line, "    ");
        add_message(&line, violation);
        finish(&line, FAILURE_PART_PLAIN, context, take);
        failure_id_lines(violation, context, take);
        take_list(NULL, violation->known, violation->known_count, context, take);
        failure_code_lines(violation, context, take);
        take_settings(violation, context, take);
        take_events(violation, context, take);
    }
    failure_copy_lines(violation, context, take);
}

void failure_accept_line(const struct report_violation *violation,
                         void *context,
                         failure_line *take)
{
    take_list("", &violation->accept_or_null, 1, context, take);
}

void failure_copy_lines(const struct report_violation *violation, void *context, failure_line *take)
{
    struct line line = {0};
    if (violation->command[0] != '\0') {
        add(&line, "    replay: %s", violation->command);
        finish(&line, FAILURE_PART_COMMAND, context, take);
    }
    if (violation->accept_or_null != NULL) {
        add(&line, violation->is_question ? "    if the answer is yes, " : "    to accept it, ");
        if (violation->replaces_or_null == NULL) {
            add(&line, "add this line to the file that --accept names:");
        } else {
            add(&line, "replace %s with:", violation->replaces_or_null);
        }
        finish(&line, FAILURE_PART_PLAIN, context, take);
        failure_accept_line(violation, context, take);
    }
}

void failure_brief(const struct report_violation *violation, void *context, failure_line *take)
{
    struct line line = {0};
    CHECK(violation->oracle_count > 0);
    add(&line, "  broken: %s, ", violation->oracles[0]);
    add_run(&line, violation);
    add(&line, ", ");
    add_message(&line, violation);
    if (violation->novelty != REPORT_NOVELTY_NONE) {
        add(&line, " (%s)", report_novelty_name(violation->novelty));
    }
    finish(&line, FAILURE_PART_BROKEN, context, take);
}

/* --- the fingerprint --------------------------------------------------------------------------- */

/* A line of a tape that is an entry: its first word is site/lane#ordinal. Headers and comments are
 * not. */
static bool is_entry(const char *line)
{
    const size_t word = strcspn(line, " \n");
    const char *hash = memchr(line, '#', word);
    return hash != NULL && hash != line;
}

/* Each part ends with a NUL, so that no two lists of parts are one text. */
void failure_fingerprint(const char *scenario,
                         const struct report_violation *violation,
                         char fingerprint[FAILURE_FINGERPRINT_SIZE])
{
    uint8_t digest[SHA256_SIZE];
    struct line parts = {0};
    CHECK(violation->oracle_count > 0);
    const char *cause = violation->cause_or_null;
    if (cause != NULL) {
        add(&parts, "%s%c%s%c", scenario, 0, cause, 0);
    } else {
        add(&parts, "%s%c%s%c%s%c", scenario, 0, violation->oracles[0], 0, violation->subject, 0);
    }
    for (const char *line = cause != NULL ? "" : violation->tape; *line != '\0';) {
        const size_t size = strcspn(line, "\n");
        if (is_entry(line)) {
            add(&parts, "%.*s%c", (int)size, line, 0);
        }
        line += line[size] == '\n' ? size + 1 : size;
    }
    sha256((struct bytes){(const uint8_t *)parts.text, parts.size}, digest);
    free(parts.text);
    for (size_t i = 0; i < (FAILURE_FINGERPRINT_SIZE - 1) / 2; i++) {
        (void)snprintf(&fingerprint[2 * i], 3, "%02x", (unsigned)digest[i]);
    }
}
