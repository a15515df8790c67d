#include "sim/hosted/attempts/driver.h"

#include "reports/story/journal/transcript.h"
#include "sim/os/complain.h"
#include "sim/os/words.h"

#include <stdlib.h>

#define START_LOG_LINES 20u
#define COSTLY_RUNS_MAX 3u

struct hosted_operator *hosted_operator_at(const struct hosted *hosted, uint32_t index)
{
    return *BUFFER_AT(&hosted->operators, struct hosted_operator *, index);
}

bool hosted_has_live_attempt(const struct hosted *hosted)
{
    for (uint32_t i = hosted->run.operator_count; i > 0; i--) {
        if (attempt_is_live(hosted_operator_at(hosted, i - 1)->run.state)) {
            return true;
        }
    }
    return false;
}

bool hosted_has_failed(const struct hosted *hosted)
{
    return hosted->board->failure[0] != '\0' || hosted->run.cut_off_or_null != NULL;
}

static void print_log(const struct hosted *hosted, struct text_pool *texts)
{
    for (struct bytes rest = bytes_of_text(guest_log(&hosted->child, texts, START_LOG_LINES));
         rest.size > 0;) {
        (void)fprintf(stderr, "  | %s\n", text_copy(texts, words_split(&rest, '\n')));
    }
}

void hosted_fail(struct hosted *hosted, const char *why)
{
    if (board_fail(hosted->board, why)) {
        complain("%s: %s", hosted->name, why);
        print_log(hosted, &hosted->scratch);
    }
}

void hosted_cut_off_run(struct hosted *hosted, const char *why)
{
    if (atomic_fetch_add(&hosted->board->costly_runs, 1) + 1 >= COSTLY_RUNS_MAX) {
        hosted_fail(hosted, why);
    }
    hosted->run.cut_off_or_null = text_copy(&hosted->run.texts, bytes_of_text(why));
    hosted_note(hosted, why);
}

void hosted_note(struct hosted *hosted, const char *text)
{
    for (uint32_t i = 0; i < BUFFER_COUNT(&hosted->run.notes, const char *); i++) {
        if (strcmp(*BUFFER_AT(&hosted->run.notes, const char *, i), text) == 0) {
            return;
        }
    }
    *BUFFER_ADD(&hosted->run.notes, const char *) =
        text_copy(&hosted->run.texts, bytes_of_text(text));
}

bool hosted_takes_question(const struct hosted *hosted, const char *id_or_null)
{
    struct transcript *transcript = transcript_of_run_or_null(hosted->run.world);
    if (transcript == NULL || transcript->questions.sought_or_null == NULL) {
        return transcript != NULL && hosted->board->is_open;
    }
    return id_or_null == NULL || strcmp(id_or_null, transcript->questions.sought_or_null) == 0;
}

void hosted_ask(struct hosted *hosted, struct report_question question)
{
    const struct kept_question kept = question_keep(&question);
    if (!hosted_takes_question(hosted, kept.id)) {
        return;
    }
    struct run_questions *all = &transcript_of_run_or_null(hosted->run.world)->questions;
    bool is_new = all->count < RUN_QUESTIONS_MAX;
    for (uint32_t i = 0; i < all->count && is_new; i++) {
        is_new = strcmp(all->items[i].id, kept.id) != 0 ||
                 strcmp(all->items[i].triggers, kept.triggers) != 0;
    }
    if (is_new) {
        all->items[all->count++] = kept;
    }
}

void hosted_say(struct hosted *hosted, json_t *command)
{
    char *line = json_dumps(command, JSON_COMPACT);
    CHECK(line != NULL);
    guest_say(&hosted->child, bytes_of_text(line));
    guest_say(&hosted->child, BYTES_LITERAL("\n"));
    hosted->run.has_news = true;
    free(line);
    json_decref(command);
}
