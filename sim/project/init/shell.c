#include "sim/project/init/shell.h"

#include "sim/os/buffer.h"
#include "sim/os/words.h"

#include <string.h>

#define NAME_BYTES "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_"
#define KEYWORDS   "if then else elif fi do done while until { } !"
#define BLANKS     " \t\r"
#define ENDS       "\n;&|()"
/* A variable that is defined by itself doubles with each line. */
#define VALUE_SIZE_MAX 4096u
#define WORDS_MAX      1000u

/* Moves past what the opening character at *at encloses. */
static void skip_nested(const char **at, char open, char close)
{
    uint32_t depth = 1;
    for ((*at)++; **at != '\0' && depth > 0; (*at)++) {
        depth = **at == close ? depth - 1 : depth + (**at == open ? 1 : 0);
    }
}

/* The value of what begins with the $ at *at, which moves past it. */
static const char *
take_variable(struct text_pool *texts, const struct project_variable *variables, const char **at)
{
    const char *start = ++*at;
    const bool has_braces = *start == '{';
    const char *name = has_braces ? start + 1 : start;
    const size_t size = strspn(name, NAME_BYTES);
    const char *value = variables_value(variables, text_format(texts, "%.*s", (int)size, name));
    if (has_braces || *start == '(') {
        skip_nested(at, *start, has_braces ? '}' : ')');
    } else if (size == 0) {
        *at += *start != '\0' && strchr("$@*#?!", *start) != NULL ? 1 : 0;
        return *at == start || *start == '$' ? "$" : "";
    } else {
        *at += size;
    }
    const char *sign = name + size + (name[size] == ':' ? 1 : 0);
    if (has_braces && (*sign == '-' || *sign == '=') && (value == NULL || value[0] == '\0')) {
        const char *fallback = sign + 1 + strspn(sign + 1, "\"");
        value = text_format(texts, "%.*s", (int)strcspn(fallback, "}$\""), fallback);
    }
    /* sinkproof gives a worker this port. */
    value = value == NULL && size == strlen("PORT") && strncmp(name, "PORT", size) == 0 ? "8080"
                                                                                        : value;
    return value == NULL || strlen(value) > VALUE_SIZE_MAX ? "" : value;
}

const char *
shell_expand(struct text_pool *texts, const struct project_variable *variables, const char *text)
{
    struct buffer expanded = {0};
    while (*text != '\0') {
        if (*text == '$') {
            buffer_append(&expanded, bytes_of_text(take_variable(texts, variables, &text)));
        } else {
            *BUFFER_ADD(&expanded, char) = *text++;
        }
    }
    const char *copy = text_copy(texts, buffer_bytes(&expanded));
    buffer_fini(&expanded);
    return copy;
}

bool shell_assign(struct text_pool *texts,
                  const char *word,
                  const struct project_variable **variables)
{
    const size_t size = strspn(word, NAME_BYTES);
    if (size == 0 || word[size] != '=') {
        return false;
    }
    *variables = variables_with(
        texts, *variables, text_format(texts, "%.*s", (int)size, word), word + size + 1);
    return true;
}

struct command {
    struct shell *shell;
    struct buffer words; /* const char * */
    struct buffer word;
    bool has_word; /* even an empty one, as in "" */
    bool is_redirected;
};

static void end_word(struct command *command)
{
    const struct bytes word = buffer_bytes(&command->word);
    if (!command->has_word && word.size == 0) {
        return;
    }
    const uint32_t count = BUFFER_COUNT(&command->words, const char *);
    const bool is_keyword = count == 0 && word.size > 0 && words_contain(KEYWORDS, word);
    command->shell->is_complex |= is_keyword;
    if (!command->is_redirected && count < WORDS_MAX && !is_keyword) {
        *BUFFER_ADD(&command->words, const char *) = text_copy(command->shell->texts, word);
    }
    *command = (struct command){command->shell, command->words, command->word, false, false};
    command->word.size = 0;
}

/* Without quotes, a value is split into words, except in an assignment. */
static void add_value(struct command *command, const char *value, bool is_quoted)
{
    const bool splits =
        !is_quoted &&
        words_find(buffer_bytes(&command->word), BYTES_LITERAL("="), 0) == command->word.size;
    for (; *value != '\0'; value++) {
        if (splits && *value == ' ') {
            end_word(command);
        } else {
            *BUFFER_ADD(&command->word, char) = *value;
        }
    }
}

static bool take_arguments(struct command *command)
{
    struct bytes rest = {(const uint8_t *)command->shell->text, strnlen(command->shell->text, 8)};
    if (!words_skip(&rest, "\"$@\"") && !words_skip(&rest, "$@") &&
        !words_skip(&rest, "\"${@}\"")) {
        return false;
    }
    command->shell->text = (const char *)rest.data;
    for (const char *const *word = command->shell->arguments_or_null; word != NULL && *word != NULL;
         word++) {
        add_value(command, *word, true);
        end_word(command);
    }
    return true;
}

/* Takes a character, an escape or a substitution. */
static void take_part(struct command *command, char quote)
{
    const char **at = &command->shell->text;
    command->shell->is_complex |= quote != '\'' && (**at == '`' || strncmp(*at, "$(", 2) == 0);
    if (quote != '\'' && **at == '$') {
        add_value(command,
                  take_variable(command->shell->texts, command->shell->variables, at),
                  quote != '\0');
    } else if (quote != '\'' && **at == '`') {
        skip_nested(at, '`', '`');
    } else if (quote != '\'' && **at == '\\' && (*at)[1] == '\n') {
        *at += 2;
    } else {
        const bool escapes = quote != '\'' && **at == '\\' && (*at)[1] != '\0' &&
                             (quote == '\0' || strchr("\"\\$`", (*at)[1]) != NULL);
        *at += escapes ? 1 : 0;
        *BUFFER_ADD(&command->word, char) = *(*at)++;
    }
}

static void take_quoted(struct command *command)
{
    const char **at = &command->shell->text;
    const char quote = *(*at)++;
    command->has_word = true;
    while (**at != '\0' && **at != quote) {
        take_part(command, quote);
    }
    *at += **at == '\0' ? 0 : 1;
}

static void take_redirection(struct command *command)
{
    if (command->word.size == 1 && strchr("012", command->word.data[0]) != NULL) {
        command->word.size = 0;
    }
    end_word(command);
    command->shell->text += strspn(command->shell->text, "<>&");
    command->is_redirected = true;
}

const char *const *shell_next(struct shell *shell)
{
    struct command command = {.shell = shell};
    for (bool has_ended = false; !has_ended && *shell->text != '\0';) {
        const char next = *shell->text;
        if (strchr(BLANKS ENDS, next) != NULL) {
            end_word(&command);
            const bool is_and = strncmp(shell->text, "&&", 2) == 0;
            shell->is_complex |= !is_and && strchr("&|()", next) != NULL;
            shell->text += is_and ? 2 : 1;
            has_ended = strchr(ENDS, next) != NULL && command.words.size > 0;
        } else if (next == '#' && !command.has_word && command.word.size == 0) {
            shell->text += strcspn(shell->text, "\n");
        } else if (next == '<' || next == '>') {
            take_redirection(&command);
        } else if (take_arguments(&command)) {
            continue;
        } else if (next == '"' || next == '\'') {
            take_quoted(&command);
        } else {
            take_part(&command, '\0');
        }
    }
    end_word(&command);
    const bool is_empty = command.words.size == 0;
    *BUFFER_ADD(&command.words, const char *) = NULL;
    const char *const *words = argv_copy(shell->texts, BUFFER_AT(&command.words, const char *, 0));
    buffer_fini(&command.words);
    buffer_fini(&command.word);
    return is_empty ? NULL : words;
}
