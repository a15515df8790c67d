#include "scenarios/read/project/command_text.h"

#include <stdlib.h>
#include <string.h>

#define NAME_BYTES "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_"
#define BLANKS     " \t\n"
/* Variables that are defined by each other can double with each line. */
#define VALUE_SIZE_MAX ((size_t)128 << 10)

struct reference {
    const char *name;
    const char *value_or_null;
    size_t size; /* in the text; 0 if it is no reference */
};

/* Of the text at a $. */
static struct reference
reference_at(struct text_pool *texts, const char *at, const struct project_variable *variables)
{
    const bool has_braces = at[1] == '{';
    const char *start = at + (has_braces ? 2 : 1);
    const char *end = start + strspn(start, NAME_BYTES);
    const bool has_default = has_braces && strncmp(end, ":-", 2) == 0;
    const char *close = has_default ? end + strcspn(end, "}") : end;
    if (end == start || (has_braces && *close != '}')) {
        return (struct reference){0};
    }
    const char *name = text_format(texts, "%.*s", (int)(end - start), start);
    const char *value = getenv(name); /* NOLINT(concurrency-mt-unsafe): one thread */
    for (; variables != NULL; variables = variables->next) {
        value = strcmp(variables->name, name) == 0 ? variables->value : value;
    }
    if (has_default && (value == NULL || value[0] == '\0')) {
        value = text_format(texts, "%.*s", (int)(close - end - 2), end + 2);
    }
    /* sinkproof gives a worker this port. */
    value = value == NULL && strcmp(name, "PORT") == 0 ? "8080" : value;
    return (struct reference){name, value, (size_t)(close - at) + (has_braces ? 1 : 0)};
}

const char *command_text_expand(struct text_pool *texts,
                                const char *text,
                                const struct project_variable *variables,
                                const char **unknown)
{
    struct buffer expanded = {0};
    while (*text != '\0') {
        const struct reference reference = strncmp(text, "${", 2) == 0
                                               ? reference_at(texts, text, variables)
                                               : (struct reference){0};
        if (reference.value_or_null != NULL && expanded.size < VALUE_SIZE_MAX) {
            buffer_append(&expanded, bytes_of_text(reference.value_or_null));
            text += reference.size;
        } else {
            *unknown = reference.size > 0 ? reference.name : *unknown;
            text += strncmp(text, "$${", 3) == 0 ? 1 : 0;
            *BUFFER_ADD(&expanded, char) = *text++;
        }
    }
    const char *copy = text_copy(texts, buffer_bytes(&expanded));
    buffer_fini(&expanded);
    return copy;
}

struct splitting {
    struct document *file;
    const struct document_node *node;
    const struct project_variable *variables;
    const char *at;
    struct buffer word;
};

static void take_quoted(struct splitting *splitting)
{
    const char quote = *splitting->at++;
    while (*splitting->at != '\0' && *splitting->at != quote) {
        splitting->at += quote == '"' && strncmp(splitting->at, "\\\"", 2) == 0 ? 1 : 0;
        *BUFFER_ADD(&splitting->word, char) = *splitting->at++;
    }
    if (*splitting->at == '\0') {
        document_refuse(splitting->file, splitting->node, "a quote is not closed");
    } else {
        splitting->at++;
    }
}

static void take_plain(struct splitting *splitting)
{
    struct document *file = splitting->file;
    const char *at = splitting->at;
    const struct reference reference =
        *at == '$' ? reference_at(file->texts, at, splitting->variables) : (struct reference){0};
    if (reference.value_or_null != NULL) {
        buffer_append(&splitting->word, bytes_of_text(reference.value_or_null));
        splitting->at += reference.size;
        return;
    }
    if (reference.size > 0) {
        document_refuse(
            file,
            splitting->node,
            text_format(file->texts, "$%s has no value; give it one under `env`", reference.name));
    } else if (strchr("|&;<>`$", *at) != NULL) {
        document_refuse(
            file,
            splitting->node,
            "no shell runs this command; give its words as a list, such as [sh, -c, \"...\"]");
    }
    splitting->at += at[0] == '\\' && at[1] != '\0' ? 1 : 0;
    *BUFFER_ADD(&splitting->word, char) = *splitting->at++;
}

/* A line goes on after a backslash, or where the next is indented. Folded text has turned the line break
 * after a backslash into a space. */
static void skip_blanks(struct splitting *splitting, bool is_first)
{
    for (const char **at = &splitting->at; **at != '\0'; (*at)++) {
        if (**at == '\\' && (*at)[1] != '\0' && strchr(BLANKS, (*at)[1]) != NULL) {
            (*at)++;
        } else if (strchr(BLANKS, **at) == NULL) {
            return;
        } else if (!is_first && **at == '\n' && strchr(BLANKS, (*at)[1]) == NULL) {
            document_refuse(splitting->file,
                            splitting->node,
                            "a second command begins on a new line; to go on with the first, "
                            "write > instead of |, or end its line with \\");
        }
    }
}

void command_text_split(struct document *file,
                        const struct document_node *node,
                        const struct project_variable *variables,
                        struct buffer *words)
{
    struct splitting splitting = {file, node, variables, node->text, {0}};
    skip_blanks(&splitting, true);
    const size_t name_size = strspn(splitting.at, NAME_BYTES);
    if (name_size > 0 && splitting.at[name_size] == '=') {
        *BUFFER_ADD(words, const char *) = "env";
    }
    while (*splitting.at != '\0') {
        splitting.word.size = 0;
        while (strchr(BLANKS, *splitting.at) == NULL && strncmp(splitting.at, "\\\n", 2) != 0) {
            (*splitting.at == '"' || *splitting.at == '\'' ? take_quoted : take_plain)(&splitting);
        }
        *BUFFER_ADD(words, const char *) = text_copy(file->texts, buffer_bytes(&splitting.word));
        skip_blanks(&splitting, false);
    }
    buffer_fini(&splitting.word);
}
