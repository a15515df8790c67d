#include "sim/project/init/program.h"

#include <string.h>

struct project_program *
program_list_add(struct text_pool *texts, struct program_list *list, struct project_program program)
{
    struct project_program *added = text_memory(texts, 1, sizeof(*added));
    *added = program;
    added->words = argv_copy(texts, program.words);
    added->next = NULL;
    *(list->last == NULL ? &list->first : &list->last->next) = added;
    list->last = added;
    return added;
}

void program_note(struct text_pool *texts, struct project_program *program, const char *line)
{
    program->notes_or_null = text_format(
        texts, "%s%s\n", program->notes_or_null != NULL ? program->notes_or_null : "", line);
}

bool text_has(struct text_pool *texts, const char *text, const char *pattern)
{
    return source_has(&(struct source){texts, "", text}, pattern);
}

bool text_mentions(const char *text, const char *parts)
{
    return source_mentions(&(struct source){.text = text}, parts);
}

size_t argv_count(const char *const *words)
{
    size_t count = 0;
    while (words[count] != NULL) {
        count++;
    }
    return count;
}

const char **argv_copy(struct text_pool *texts, const char *const *words)
{
    const size_t size = argv_count(words) * sizeof(*words);
    return memcpy(text_memory(texts, size + sizeof(*words), 1), words, size);
}

const char *const *
argv_join(struct text_pool *texts, const char *const *first, const char *const *second)
{
    const size_t count = argv_count(first);
    const char **words = text_memory(texts, count + argv_count(second) + 1, sizeof(*words));
    memcpy(words, first, count * sizeof(*words));
    memcpy(words + count, second, argv_count(second) * sizeof(*words));
    return words;
}

const char *const *program_command(struct text_pool *texts, const struct project_program *program)
{
    return program->folder[0] == '\0'
               ? program->words
               : argv_join(texts,
                           ARGV("env", "-C", path_join(texts, program->folder, ".")),
                           program->words);
}

const char *argv_line(struct text_pool *texts, const char *const *words)
{
    const char *line = "";
    for (const char *const *word = words; *word != NULL; word++) {
        line = text_format(
            texts, "%s%s%s", line, word == words ? "" : " ", text_shell_word(texts, *word));
    }
    return line;
}

/* The newest comes first, and hides any older one of its name. */
const struct project_variable *variables_with(struct text_pool *texts,
                                              const struct project_variable *variables,
                                              const char *name,
                                              const char *value)
{
    struct project_variable *added = text_memory(texts, 1, sizeof(*added));
    *added = (struct project_variable){.name = name, .value = value, .next = variables};
    return added;
}

const struct project_variable *variables_join(struct text_pool *texts,
                                              const struct project_variable *weaker,
                                              const struct project_variable *stronger)
{
    const struct project_variable *first = NULL;
    const struct project_variable **last = &first;
    for (const struct project_variable *at = stronger; at != NULL; at = at->next) {
        struct project_variable *copy = text_memory(texts, 1, sizeof(*copy));
        *copy = *at;
        *last = copy;
        last = &copy->next;
    }
    *last = weaker;
    return first;
}

const char *variables_value(const struct project_variable *variables, const char *name)
{
    while (variables != NULL && strcmp(variables->name, name) != 0) {
        variables = variables->next;
    }
    return variables == NULL ? NULL : variables->value;
}
