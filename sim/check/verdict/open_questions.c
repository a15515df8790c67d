#include "sim/check/verdict/open_questions.h"

#include "reports/question.h"
#include "scenarios/read/contracts/type.h"
#include "sim/os/words.h"
#include "sim/worker/learning/lines.h"

#include <string.h>

static struct report_question *all_of(struct generator *generator)
{
    struct session *session = generator->session;
    struct text_pool *texts = &session->texts;
    const struct hosted_type *type = hosted_type_of(generator->settings.sink);
    const struct board *board =
        session->hosted_or_null == NULL ? NULL : hosted_board(session->hosted_or_null);
    struct report_question *all = NULL;
    for (uint32_t i = 0; board != NULL && i < board->question_count; i++) {
        const struct board_question *at = &board->questions[i];
        questions_add(texts,
                      &all,
                      (struct report_question){
                          at->id, at->text, at->expected, at->stored, .remedy = at->remedy});
    }
    questions_add_all(texts, &all, type == NULL ? NULL : type->questions);
    if (type != NULL && type->sql_or_null != NULL) {
        questions_add_all(texts, &all, type->sql_or_null->questions);
    }
    questions_add_all(texts, &all, generator->questions);
    return all;
}

void open_questions_announce(struct generator *generator, const struct accepted *accepted)
{
    const struct hosted_type *type = hosted_type_of(generator->settings.sink);
    for (const struct report_question *at = type == NULL ? NULL : type->questions; at != NULL;
         at = at->next) {
        if (accepted_find(accepted, at->id) == accepted->count) {
            lines_say("question",
                      words_printable(&generator->session->texts, bytes_of_text(at->text)));
        }
    }
}

/* One answer covers one field, and a field that may change after a fault may also count its deliveries. */
static bool is_covered(const struct report_question *all, const struct report_question *question)
{
    struct bytes field = bytes_of_text(question->id);
    bool is = false;
    for (const struct report_question *at = words_skip(&field, "counts-twice/") ? all : NULL;
         at != NULL;
         at = at->next) {
        struct bytes other = bytes_of_text(at->id);
        is |= words_skip(&other, "changes/") && bytes_equal(other, field);
    }
    return is;
}

void open_questions_report(struct generator *generator, struct report_run *run)
{
    struct text_pool *texts = &generator->session->texts;
    struct report_accepted *entries = text_memory(texts, run->accepted_count + 1, sizeof *entries);
    memcpy(entries, run->accepted, run->accepted_count * sizeof *entries);
    run->accepted = entries;
    const struct report_question *all = all_of(generator);
    for (const struct report_question *at = all; at != NULL; at = at->next) {
        size_t index = 0;
        while (index < run->accepted_count && strcmp(entries[index].cause, at->id) != 0) {
            index++;
        }
        if (index < run->accepted_count) {
            entries[index].is_answer = true;
        } else if (!is_covered(all, at)) {
            questions_add(texts, &run->questions, *at);
        }
    }
    question_withhold_verdict(run);
}
