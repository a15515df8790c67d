/* The tracebacks of Python. */
#include "reports/story/journal/message_text.h"
#include "reports/story/journal/stack_trace.h"
#include "sim/os/words.h"

#include <string.h>

#define PYTHON_FRAME "  File \""

/* The folder of a frame's file, with its last slash; of an installed package, the package's. */
static const char *folder_of(struct text_pool *texts, const char *line)
{
    char *path = text_format(texts, "%s", line + strlen(PYTHON_FRAME));
    path[strcspn(path, "\"")] = '\0';
    char *installed = strstr(path, "-packages/");
    char *end = installed != NULL ? strchr(installed + strlen("-packages/"), '/') : NULL;
    end = end != NULL ? end : strrchr(path, '/');
    *(end == NULL ? path : end + 1) = '\0';
    return path;
}

/* *home is the folder of the first frame that is not the host's; NULL before that frame. */
static bool is_own_frame(struct text_pool *texts, const char *line, const char **home)
{
    const char *folder = folder_of(texts, line);
    *home = *home == NULL && strstr(folder, "/sinkproof/host/") == NULL ? folder : *home;
    return *home != NULL && words_start_with(folder, *home) &&
           strstr(folder + strlen(*home), "-packages/") == NULL;
}

/* The exception that escaped comes last, and its innermost frame is its last. */
static struct stack_trace read_python(struct text_pool *texts, struct stack_lines lines)
{
    struct stack_trace trace = {"", ""};
    const char *home = NULL;
    for (size_t i = 0; i < lines.count; i++) {
        const char *line = lines.items[i];
        const char *name = strstr(line, ", in ");
        if (words_start_with(line, "Traceback (")) {
            trace = (struct stack_trace){"", ""};
            home = NULL;
        } else if (words_start_with(line, PYTHON_FRAME) && name != NULL) {
            const bool is_own = is_own_frame(texts, line, &home);
            name += strlen(", in ");
            trace.method = is_own && name[0] != '<' ? name : trace.method;
        } else if (line[0] != ' ' && line[0] != '\0' && trace.type[0] == '\0') {
            trace.type = stack_type_in(texts, line);
        }
    }
    return trace;
}

/* "at flush (sink.py:12)" */
static const char *short_frame(struct text_pool *texts, const char *line)
{
    struct bytes rest = bytes_of_text(line + strlen(PYTHON_FRAME));
    const char *file = text_copy(texts, message_last_part(words_split(&rest, '"')));
    (void)words_skip(&rest, ", line ");
    const char *number = text_copy(texts, words_split(&rest, ','));
    (void)words_skip(&rest, " in ");
    return text_format(texts, "at %s (%s:%s)\n", text_copy(texts, rest), file, number);
}

static const char *shorten_python(struct text_pool *texts, struct stack_lines lines)
{
    const char *home = NULL;
    const char *thrown = "";
    const char *cause = "";
    const char *frames[STACK_OWN_FRAMES] = {"", ""};
    for (size_t i = 0; i < lines.count; i++) {
        const char *line = lines.items[i];
        if (words_start_with(line, "Traceback (")) {
            /* A library's private exception says no more than the public one that wraps it. */
            cause = cause[0] == '\0' && thrown[0] != '\0' && thrown[0] != '_'
                        ? text_format(texts, "caused by %s", thrown)
                        : cause;
            thrown = frames[0] = frames[1] = "";
            home = NULL;
        } else if (words_start_with(line, PYTHON_FRAME) && is_own_frame(texts, line, &home) &&
                   strstr(line, "/sinkproof/host/") == NULL) {
            frames[1] = frames[0];
            frames[0] = short_frame(texts, line);
        } else if (line[0] != ' ' && line[0] != '\0' && thrown[0] == '\0') {
            thrown = text_format(texts, "%s\n", stack_without_package(texts, line));
        }
    }
    return text_format(texts, "%s%s%s%s", thrown, frames[0], frames[1], cause);
}

static bool claims(const char *text)
{
    return words_start_with(text, "Traceback (") || words_start_with(text, PYTHON_FRAME) ||
           strstr(text, ".py\", line ") != NULL;
}

const struct stack_format stack_format_python = {
    .claims = claims,
    .read = read_python,
    .shorten = shorten_python,
    .before_file = "/",
    .before_line = "\", line ",
    .is_innermost_last = true,
};
