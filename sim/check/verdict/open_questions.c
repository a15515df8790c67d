#include "sim/check/verdict/open_questions.h"

#include "reports/findings.h"
#include "scenarios/read/contracts/type.h"
#include "sim/check/findings/question_runs.h"
#include "sim/check/windows/acceptance.h"
#include "sim/os/interrupt.h"
#include "sim/os/words.h"
#include "sim/worker/learning/lines.h"

#include <stdlib.h>
#include <string.h>

struct inquiry {
    struct text_pool *texts;
    const struct accepted *accepted;
    const struct report_question *asked_or_null; /* by others than a run */
    const struct windows *windows_or_null;
    struct check *check_or_null; /* if it may repeat runs */
    struct summary *summary;     /* has all of them */
};

static void add_asked(struct summary *summary,
                      const struct report_question *asked,
                      const struct accepted *accepted)
{
    struct summary_question question = {
        .finding = {.seed = QUESTION_WITHOUT_RUN, .delay_min = asked->length},
        .words = question_keep(asked)};
    memcpy(question.finding.cause, question.words.id, sizeof question.finding.cause);
    triggers_add(&question.finding.triggers, asked->triggers != NULL ? asked->triggers : "");
    summary_add_question(summary, &question, accepted);
}

void open_questions_announce(struct generator *generator, const struct accepted *accepted)
{
    const struct hosted_type *type = hosted_type_of(generator->settings.sink);
    struct summary *summary = memory_take(sizeof *summary);
    for (auto at = type == NULL ? NULL : type->questions; at != NULL; at = at->next) {
        add_asked(summary, at, accepted);
    }
    for (uint32_t i = 0; i < summary->question_count; i++) {
        const struct bytes text = bytes_of_text(summary->questions[i].words.text);
        lines_say("question", words_printable(&generator->session->texts, text));
    }
    free(summary);
}

/* --- open questions ---------------------------------------------------------------------------- */

static bool has_arisen(const struct inquiry *inquiry, const char *id)
{
    const uint32_t entry = accepted_find(inquiry->accepted, id);
    bool has = entry < inquiry->accepted->count && inquiry->summary->accepted[entry].is_answer;
    for (uint32_t i = 0; i < inquiry->summary->question_count; i++) {
        has |= strcmp(inquiry->summary->questions[i].finding.cause, id) == 0;
    }
    return has;
}

/* One answer covers one field, and a field that may change after a fault may also count its deliveries. */
static bool is_covered(const struct inquiry *inquiry, const char *id)
{
    struct bytes field = bytes_of_text(id);
    return words_skip(&field, "counts-twice/") &&
           has_arisen(inquiry,
                      text_format(inquiry->texts, "changes/%.*s", (int)field.size, field.data));
}

/* As its asker gave it, with a place and a saved run; or else as its run has kept it. */
static struct report_question words_of(const struct inquiry *inquiry,
                                       const struct summary_question *open)
{
    const struct kept_question *kept = &open->words;
    for (auto at = inquiry->asked_or_null; at != NULL; at = at->next) {
        if (strcmp(at->id, kept->id) == 0 &&
            strcmp(question_keep(at).triggers, kept->triggers) == 0) {
            return *at;
        }
    }
    return question_of_kept(kept);
}

/* "ID[TRIGGERS,after=LENGTH]", or as much of it as applies. */
static const char *
line_of(const struct inquiry *inquiry, const char *start, const char *triggers, nanos delay)
{
    const char *line = accepted_widen(inquiry->texts, start, triggers);
    return delay <= PLAIN_RESTART
               ? line
               : accepted_with_window(
                     inquiry->texts,
                     line,
                     windows_length_below(inquiry->texts, inquiry->windows_or_null, delay));
}

/* The new line replaces an answer that is too narrow, so it keeps what that has answered. */
static void offer_line(const struct inquiry *inquiry,
                       const struct summary_finding *finding,
                       struct report_violation *question)
{
    const uint32_t entry = accepted_find(inquiry->accepted, finding->cause);
    const struct accepted_entry *earlier =
        entry < inquiry->accepted->count ? &inquiry->accepted->entries[entry] : NULL;
    struct triggers triggers = finding->triggers;
    nanos delay = finding->delay_min;
    if (earlier != NULL) {
        const struct summary_accepted *seen = &inquiry->summary->accepted[entry];
        triggers_add(&triggers, earlier->triggers);
        delay = seen->is_answer && seen->delay_min < delay ? seen->delay_min : delay;
        question->replaces_or_null =
            text_format(inquiry->texts, "line %u, which answers only other cases,", earlier->line);
    }
    const char *start = text_format(inquiry->texts,
                                    "%s  %s",
                                    finding->cause,
                                    earlier != NULL ? earlier->reason : ACCEPTED_NO_REASON);
    question->accept_or_null = line_of(inquiry, start, triggers.text, delay);
}

static struct report_violation report_of(const struct inquiry *inquiry,
                                         const struct summary_question *open)
{
    const struct report_question words = words_of(inquiry, open);
    struct report_violation question = report_of_question(inquiry->texts, &words);
    question.triggers_or_null = triggers_text_or_null(inquiry->texts, &open->finding.triggers);
    if (inquiry->check_or_null != NULL && !interrupt_is_pending()) {
        if (open->finding.seed != QUESTION_WITHOUT_RUN) {
            question_runs_add(inquiry->check_or_null,
                              &open->finding,
                              inquiry->summary->question_count,
                              &question);
        } else if (words.saved_run != NULL) {
            question_runs_add_file(inquiry->check_or_null, words.saved_run, &question);
        }
    }
    offer_line(inquiry, &open->finding, &question);
    return question;
}

/* --- answers ----------------------------------------------------------------------------------- */

static const char *present_id_of(const struct inquiry *inquiry, const char *id)
{
    for (auto at = inquiry->asked_or_null; at != NULL; at = at->next) {
        if (at->former_id != NULL && strcmp(question_id(inquiry->texts, at->former_id), id) == 0) {
            return at->id;
        }
    }
    return id;
}

/* An answer without brackets, as up to 0.11, also covers what nobody has been asked. */
static const char *narrower_or_null(const struct inquiry *inquiry, uint32_t index)
{
    const struct accepted_entry *entry = &inquiry->accepted->entries[index];
    const struct summary_accepted *seen = &inquiry->summary->accepted[index];
    const bool lacks_triggers = entry->triggers[0] == '\0' && seen->triggers.text[0] != '\0' &&
                                !triggers_cover(seen->triggers.text, TRIGGER_NONE);
    const bool lacks_length = entry->window == 0 && seen->delay_min > PLAIN_RESTART;
    return lacks_triggers || lacks_length ? line_of(inquiry,
                                                    present_id_of(inquiry, entry->cause),
                                                    seen->triggers.text,
                                                    seen->delay_min)
                                          : NULL;
}

static void mark_answers(const struct inquiry *inquiry, struct report_run *run)
{
    struct report_accepted *all = text_memory(inquiry->texts, run->accepted_count + 1, sizeof *all);
    for (uint32_t i = 0; i < run->accepted_count; i++) {
        all[i] = run->accepted[i];
        if (inquiry->summary->accepted[i].is_answer) {
            all[i].is_answer = true;
            all[i].narrower_or_null = narrower_or_null(inquiry, i);
        }
    }
    run->accepted = all;
}

/* --- all --------------------------------------------------------------------------------------- */

static int compare_ids(const void *a, const void *b)
{
    const struct report_violation *left = a;
    const struct report_violation *right = b;
    return strcmp(left->cause_or_null, right->cause_or_null);
}

static void conclude(const struct inquiry *inquiry, struct report_run *run)
{
    struct summary *summary = inquiry->summary;
    for (auto at = inquiry->asked_or_null; at != NULL; at = at->next) {
        add_asked(summary, at, inquiry->accepted);
    }
    struct report_violation *open =
        text_memory(inquiry->texts, summary->question_count + 1, sizeof *open);
    run->questions = open;
    run->question_count = 0;
    for (uint32_t i = 0; i < summary->question_count; i++) {
        /* A full list may have displaced another question. */
        if (summary->question_count == SUMMARY_QUESTION_MAX ||
            !is_covered(inquiry, summary->questions[i].finding.cause)) {
            open[run->question_count++] = report_of(inquiry, &summary->questions[i]);
        }
    }
    qsort(open, run->question_count, sizeof *open, compare_ids);
    mark_answers(inquiry, run);
    report_judge_questions(run);
}

void open_questions_report(struct check *check,
                           const struct summary *of_runs,
                           const struct windows *windows_or_null,
                           struct report_run *run)
{
    struct generator *generator = check->generator;
    struct text_pool *texts = &generator->session->texts;
    const struct hosted_type *type = hosted_type_of(generator->settings.sink);
    struct report_question *asked = NULL;
    questions_add_all(texts, &asked, type == NULL ? NULL : type->questions);
    if (type != NULL && type->sql_or_null != NULL) {
        questions_add_all(texts, &asked, type->sql_or_null->questions);
    }
    questions_add_all(texts, &asked, generator->questions);
    /* Beside a finding, a question is only listed. */
    const bool shows_runs = run->verdict != REPORT_FAILS && check->remedy_or_null == NULL;
    struct summary *summary = text_memory(texts, 1, sizeof *summary);
    *summary = *of_runs;
    conclude(
        &(struct inquiry){
            texts, &check->accepted, asked, windows_or_null, shows_runs ? check : NULL, summary},
        run);
}

void open_questions_list(struct text_pool *texts,
                         const struct report_question *asked_or_null,
                         const struct accepted *accepted,
                         struct report_run *run)
{
    struct summary *summary = text_memory(texts, 1, sizeof *summary);
    conclude(&(struct inquiry){texts, accepted, asked_or_null, .summary = summary}, run);
}
