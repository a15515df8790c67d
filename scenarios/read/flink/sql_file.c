/* A job gets the settings that are in force at its statement. A script without a job is taken for an
 * initialization file, whose settings all apply. */
#include "scenarios/read/flink/sql_file.h"

#include <ctype.h>
#include <string.h>
#include <strings.h>

struct script {
    struct text_pool *texts;
    const char *at;
    size_t line;
    const char *problem;
    const struct flink_entry *last;
    const struct flink_entry *of_first_job;
    const struct flink_entry *of_last_job;
    bool has_job;
};

static void advance(struct script *script, size_t size)
{
    for (size_t i = 0; i < size; i++) {
        script->line += *script->at++ == '\n' ? 1 : 0;
    }
}

static void fail(struct script *script, const char *problem)
{
    if (script->problem == NULL) {
        script->problem = text_format(script->texts, "line %zu: %s", script->line, problem);
    }
    script->at += strlen(script->at);
}

static void skip_space(struct script *script)
{
    for (;;) {
        advance(script, strspn(script->at, " \t\n"));
        if (strncmp(script->at, "--", 2) == 0 || strncmp(script->at, "//", 2) == 0) {
            advance(script, strcspn(script->at, "\n"));
        } else if (strncmp(script->at, "/*", 2) != 0) {
            return;
        } else if (strstr(script->at + 2, "*/") == NULL) {
            fail(script, "a comment is never closed");
        } else {
            advance(script, (size_t)(strstr(script->at + 2, "*/") + 2 - script->at));
        }
    }
}

static bool take_word(struct script *script, const char *word)
{
    const size_t size = strlen(word);
    skip_space(script);
    if (strncasecmp(script->at, word, size) != 0 || strchr(" \t\n;'", script->at[size]) == NULL) {
        return false;
    }
    advance(script, size);
    return true;
}

/* Move past a string or quoted name, in which a doubled quote stands for one. */
static struct bytes take_quoted(struct script *script)
{
    const char *end = strchr(script->at + 1, *script->at);
    while (end != NULL && end[1] == *script->at) {
        end = strchr(end + 2, *script->at);
    }
    if (end == NULL) {
        fail(script, "a quote is never closed");
        return BYTES_LITERAL("");
    }
    const struct bytes text = {(const uint8_t *)script->at + 1, (size_t)(end - script->at) - 1};
    advance(script, text.size + 2);
    return text;
}

/* A key or value. Older scripts have them without quotes. */
static const char *take_text(struct script *script, const char *ends)
{
    skip_space(script);
    struct bytes text = {(const uint8_t *)script->at, strcspn(script->at, ends)};
    if (*script->at == '\'') {
        text = take_quoted(script);
    } else {
        advance(script, text.size);
    }
    while (text.size > 0 && isspace(text.data[text.size - 1])) {
        text.size--;
    }
    skip_space(script);
    return text_copy(script->texts, text);
}

static void skip_statement(struct script *script)
{
    for (skip_space(script); *script->at != '\0' && *script->at != ';'; skip_space(script)) {
        if (strchr("'\"`", *script->at) != NULL) {
            (void)take_quoted(script);
        } else {
            advance(script, 1);
        }
    }
    advance(script, *script->at == ';' ? 1 : 0);
}

static void read_set(struct script *script)
{
    struct flink_entry entry = {.line = script->line};
    entry.key = take_text(script, "=;\n");
    if (*entry.key == '\0' && *script->at != '=') {
        return; /* SET alone lists the settings */
    }
    if (*script->at == '=') {
        advance(script, 1);
        entry.value_or_null = take_text(script, ";\n");
    }
    if (entry.value_or_null == NULL || strchr("\"`", *entry.key) != NULL ||
        strchr(";", *script->at) == NULL) {
        script->line = entry.line;
        fail(script, "expected SET 'key' = 'value';");
    }
    script->last = flink_entry_add(script->texts, script->last, entry);
}

static void read_reset(struct script *script)
{
    const char *key = take_text(script, ";\n");
    const struct flink_entry reset = {.key = key, .line = script->line, .is_reset = true};
    script->last = *key == '\0' ? NULL : flink_entry_add(script->texts, script->last, reset);
}

/* A verdict is about one job, so what differs between the first and the last is a conflict. */
static const struct flink_entry *settings_of_jobs(const struct script *script)
{
    const struct flink_entry *last = script->of_last_job;
    for (const struct flink_entry *entry = last; entry != NULL && entry != script->of_first_job;
         entry = entry->previous) {
        if (flink_entry_find(last, entry->key) == entry) {
            const struct flink_entry *earlier = flink_entry_find(script->of_first_job, entry->key);
            last = flink_entry_add(script->texts, last, flink_entry_against(*entry, earlier));
        }
    }
    for (const struct flink_entry *entry = script->last;
         entry != NULL && entry != script->of_last_job;
         entry = entry->previous) {
        struct flink_entry late = *entry;
        late.is_after_job = true;
        last = flink_entry_add(script->texts, last, late);
    }
    return last;
}

bool flink_sql_fits(const char *text)
{
    static const char *const words[] = {"set",
                                        "reset",
                                        "create",
                                        "drop",
                                        "alter",
                                        "use",
                                        "add",
                                        "load",
                                        "insert",
                                        "begin",
                                        "execute",
                                        "select",
                                        "show",
                                        "with"};
    struct text_pool texts = {0};
    struct script script = {.texts = &texts, .at = text};
    bool fits = false;
    for (size_t i = 0; !fits && i < ARRAY_COUNT(words); i++) {
        fits = take_word(&script, words[i]);
    }
    text_pool_fini(&texts);
    return fits;
}

const char *
flink_sql_parse(struct text_pool *texts, const char *text, const struct flink_entry **last)
{
    struct script script = {.texts = texts, .at = text, .line = 1};
    while (*script.at != '\0') {
        if (take_word(&script, "set")) {
            read_set(&script);
        } else if (take_word(&script, "reset")) {
            read_reset(&script);
        } else if (take_word(&script, "insert") || take_word(&script, "execute")) {
            script.of_first_job = script.has_job ? script.of_first_job : script.last;
            script.of_last_job = script.last;
            script.has_job = true;
        }
        skip_statement(&script);
    }
    *last = script.has_job ? settings_of_jobs(&script) : script.last;
    return script.problem;
}
