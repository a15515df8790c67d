#include "sim/os/questions.h"

#include "sim/os/masking.h"
#include "sinks/base/digest.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

/* Names that differ only in other letters than ASCII must not share an answer. */
const char *question_id(struct text_pool *pool, const char *id)
{
    CHECK(strchr(id, '/') != NULL);
    /* A secret leaves dashes, and does not enter the digest either. */
    const char *masked = masking_text(pool, id);
    char *plain = text_format(pool, "%s", masked);
    bool needs_digest = strlen(masked) >= QUESTION_ID_SIZE;
    for (char *at = plain; *at != '\0'; at++) {
        needs_digest |= (unsigned char)*at > 0x7f;
        *at = isalnum((unsigned char)*at) || strchr("._/", *at) != NULL ? *at : '-';
    }
    return needs_digest ? text_format(pool,
                                      "%.*s-%08" PRIx32,
                                      (int)(QUESTION_ID_SIZE - sizeof "-ffffffff"),
                                      plain,
                                      digest_checksum(bytes_of_text(masked)))
                        : plain;
}

static const char *copy_or_null(struct text_pool *pool, const char *text_or_null)
{
    return text_or_null == NULL || text_or_null[0] == '\0' ? NULL
                                                           : text_format(pool, "%s", text_or_null);
}

static bool is_same(const struct report_question *a, const struct report_question *b)
{
    const char *own = a->triggers != NULL ? a->triggers : "";
    return strcmp(a->id, b->id) == 0 && strcmp(own, b->triggers != NULL ? b->triggers : "") == 0;
}

void questions_add(struct text_pool *pool,
                   struct report_question **list,
                   struct report_question question)
{
    question.id = question_id(pool, question.id);
    while (*list != NULL && !is_same(*list, &question)) {
        list = &(*list)->next;
    }
    if (*list != NULL) {
        return;
    }
    question.text = text_format(pool, "%s", question.text);
    const char **const optional[] = {&question.expected,
                                     &question.stored,
                                     &question.remedy,
                                     &question.triggers,
                                     &question.former_id,
                                     &question.file,
                                     &question.saved_run};
    for (size_t i = 0; i < ARRAY_COUNT(optional); i++) {
        *optional[i] = copy_or_null(pool, *optional[i]);
    }
    question.next = NULL;
    *list = text_memory(pool, 1, sizeof(**list));
    **list = question;
}

void questions_add_all(struct text_pool *pool,
                       struct report_question **list,
                       const struct report_question *more_or_null)
{
    for (const struct report_question *more = more_or_null; more != NULL; more = more->next) {
        questions_add(pool, list, *more);
    }
}

static void keep(char *place, size_t capacity, const char *text_or_null)
{
    const char *text = text_or_null != NULL ? text_or_null : "";
    if ((size_t)snprintf(place, capacity, "%s", text) >= capacity) {
        size_t end = capacity - sizeof "...";
        while (end > 0 && ((unsigned char)place[end] & 0xc0) == 0x80) {
            end--;
        }
        memcpy(place + end, "...", sizeof "...");
    }
}

struct kept_question question_keep(const struct report_question *question)
{
    struct text_pool texts = {0};
    struct kept_question kept = {
        .record = question->record, .position = question->position, .sample = question->sample};
    keep(kept.id, sizeof kept.id, question_id(&texts, question->id));
    keep(kept.former_id,
         sizeof kept.former_id,
         question->former_id != NULL ? question_id(&texts, question->former_id) : NULL);
    keep(kept.triggers, sizeof kept.triggers, question->triggers);
    keep(kept.text, sizeof kept.text, question->text);
    keep(kept.expected, sizeof kept.expected, question->expected);
    keep(kept.stored, sizeof kept.stored, question->stored);
    keep(kept.remedy, sizeof kept.remedy, question->remedy);
    text_pool_fini(&texts);
    return kept;
}

static const char *unless_empty(const char *text)
{
    return text[0] != '\0' ? text : NULL;
}

struct report_question question_of_kept(const struct kept_question *kept)
{
    return (struct report_question){.id = kept->id,
                                    .text = kept->text,
                                    .expected = unless_empty(kept->expected),
                                    .stored = unless_empty(kept->stored),
                                    .remedy = unless_empty(kept->remedy),
                                    .triggers = unless_empty(kept->triggers),
                                    .former_id = unless_empty(kept->former_id),
                                    .record = kept->record,
                                    .position = kept->position,
                                    .sample = kept->sample};
}
