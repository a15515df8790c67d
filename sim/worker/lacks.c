#include "sim/worker/lacks.h"

#include "sim/judge/contents/names.h"
#include "sim/os/words.h"
#include "sim/worker/databases/needs.h"

static void add(struct buffer *lacks, const char *clause_or_null)
{
    if (clause_or_null != NULL) {
        *BUFFER_ADD(lacks, const char *) = clause_or_null;
    }
}

/* The caller frees the list. */
static struct buffer list_lacks(struct worker *worker)
{
    struct text_pool *texts = &worker->seen.texts;
    const struct buffer *notes = &worker->hosted->run.notes;
    struct buffer lacks = {0};
    add(&lacks, surroundings_lack(&worker->surroundings));
    if (worker->resources.problem[0] != '\0') {
        add(&lacks, text_format(texts, "%s (see --schema)", worker->resources.problem));
    }
    for (uint32_t i = 0; i < BUFFER_COUNT(notes, const char *); i++) {
        struct bytes note = bytes_of_text(*BUFFER_AT(notes, const char *, i));
        if (words_skip(&note, "UNIMPLEMENTED: ")) {
            add(&lacks,
                text_format(texts,
                            "sinkproof does not model %s%s",
                            text_copy(texts, note),
                            database_needs_hint(note)));
        }
    }
    const char *hosts = worker->seen.unreached_or_null;
    for (struct bytes rest = bytes_of_text(hosts == NULL ? "" : hosts); rest.size > 0;) {
        const struct bytes host = words_trim(words_split(&rest, ','));
        add(&lacks, text_format(texts, "sinkproof serves nothing at %s", text_copy(texts, host)));
    }
    return lacks;
}

/* Requests for one thing may differ in an id or a date. */
static const char *line_of(struct worker *worker, const char *clause)
{
    struct text_pool *texts = &worker->seen.texts;
    return text_format(texts, "\n%s\n", names_pattern(texts, bytes_of_text(clause)));
}

static bool is_usual(struct worker *worker, const char *clause)
{
    const char *usual = worker->terms.usual_lacks_or_null;
    return usual != NULL && strstr(usual, line_of(worker, clause)) != NULL;
}

void lacks_keep(struct worker *worker)
{
    const char **usual = &worker->terms.usual_lacks_or_null;
    struct buffer lacks = list_lacks(worker);
    for (uint32_t i = 0; i < BUFFER_COUNT(&lacks, const char *); i++) {
        const char *clause = *BUFFER_AT(&lacks, const char *, i);
        if (!is_usual(worker, clause)) {
            *usual = text_format(&worker->hosted->texts,
                                 "%s%s",
                                 *usual == NULL ? "" : *usual,
                                 line_of(worker, clause));
        }
    }
    buffer_fini(&lacks);
}

const char *lacks_find_new(struct worker *worker)
{
    struct buffer lacks = list_lacks(worker);
    const char *found = NULL;
    for (uint32_t i = 0; found == NULL && i < BUFFER_COUNT(&lacks, const char *); i++) {
        const char *clause = *BUFFER_AT(&lacks, const char *, i);
        found = is_usual(worker, clause) ? NULL : clause;
    }
    buffer_fini(&lacks);
    return found;
}
