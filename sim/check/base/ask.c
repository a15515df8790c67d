#include "sim/check/base/ask.h"

#include "sim/check/base/parting.h"
#include "sim/check/stages/probe_file.h"
#include "sinks/base/digest.h"

#include <stdio.h>
#include <string.h>

/* A change that no run was seen to open has no digest, and its answer must not cover the next such change. */
static const char *id_of(struct text_pool *texts,
                         const struct change *change,
                         const struct base_difference *difference)
{
    const char *stored = difference->stored_or_null == nullptr ? "" : difference->stored_or_null;
    return change_question_id(
        texts,
        difference->subject,
        change_is_empty(change)
            ? digest_bytes(bytes_of_text(text_format(texts, "%s%s", difference->sentence, stored)))
            : change->digest);
}

static bool is_asked(const struct report_question *list, const char *id)
{
    while (list != nullptr && strcmp(list->id, id) != 0) {
        list = list->next;
    }
    return list != nullptr;
}

/* No host counts the lines of a constant, but a change in one place needs no count. */
static struct report_source only_place(struct text_pool *texts, const struct change *change)
{
    json_t *method = json_array_get(change->methods, 0);
    json_t *lines = json_object_get(method, "lines");
    const size_t count = json_array_size(lines);
    if (count == 0 || json_array_size(change->methods) + json_array_size(change->others) > 1) {
        return (struct report_source){.words = change_words(texts, change)};
    }
    return change_place(texts,
                        method,
                        (uint32_t)json_integer_value(json_array_get(lines, 0)),
                        (uint32_t)json_integer_value(json_array_get(lines, count - 1)));
}

bool base_ask(struct check *check, const struct base_difference *difference)
{
    struct generator *generator = check->generator;
    struct session *session = generator->session;
    struct text_pool *texts = &session->texts;
    const struct change *change = &check->comparison_or_null->ledger->change;
    struct report_question question = {
        .id = id_of(texts, change, difference),
        .expected = difference->expected_or_null,
        .stored = difference->stored_or_null,
        .remedy = "if not, behave as the base does; an answer covers only this change",
    };
    if (is_asked(generator->questions, question.id)) {
        return true;
    }
    const char *path =
        probe_file_write(generator, json_deep_copy(difference->scenario), "base", question.id);
    struct scenario *scenario = nullptr;
    struct parting parting = {};
    if (path != nullptr && session_scenario(session, path, &scenario) == STATUS_OK) {
        parting = parting_find(
            check->comparison_or_null, session, scenario, path, &(struct report_violation){});
        scenario_destroy(scenario);
    }
    if (difference->shows_in_trace && parting.are_runs_equal) {
        (void)remove(path);
        return false;
    }
    question.saved_run = path;
    const struct report_source place =
        parting.place_or_null != nullptr ? *parting.place_or_null : only_place(texts, change);
    const char *setting = check->comparison_or_null->setting_or_null;
    question.file = place.file;
    question.line = place.first;
    question.text = text_format(
        texts,
        "%s%s Changed: %s. Is that intended?",
        difference->sentence,
        setting == nullptr ? "" : text_format(texts, " That is with the setting %s.", setting),
        parting.change.lines != nullptr ? parting.change.lines : place.words);
    questions_add(texts, &generator->questions, question);
    return true;
}
