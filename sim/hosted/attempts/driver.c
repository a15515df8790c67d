#include "sim/hosted/attempts/driver.h"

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

void hosted_ask(struct hosted *hosted, struct report_question question)
{
    board_ask(hosted->board, question);
}

bool hosted_has_asked(struct hosted *hosted, const char *id)
{
    return board_has_asked(hosted->board, id);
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
