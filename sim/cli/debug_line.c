#include "sim/cli/debug_line.h"

#include "scenarios/read/text_file.h"
#include "sim/check/findings/last_findings.h"
#include "sim/os/files.h"
#include "sim/os/words.h"
#include "sim/project/repeats.h"

#include <fcntl.h>
#include <string.h>
#include <unistd.h>
#include <wordexp.h>

#define REPLAY_LABEL "\n    replay: "

/* Each returns NULL after it has said why. */

static const char *command_of_finding(const struct request *request)
{
    const struct options options = {.out = project_check_value(&request->given, OPTION_OUT),
                                    .config = project_check_value(&request->given, OPTION_CONFIG)};
    /* The command's own --config is relative to this folder, which the reader may leave. */
    const int here = open(".", O_RDONLY | O_CLOEXEC);
    const struct last_finding *first = nullptr;
    const enum status status = last_findings_read(request->texts, &options, &first);
    (void)!fchdir(here);
    (void)close(here);
    const struct last_finding *finding =
        status == STATUS_OK ? last_findings_pick(first, request->names[0]) : nullptr;
    const char *line = finding == nullptr ? nullptr : strstr(finding->whole_report, REPLAY_LABEL);
    if (finding != nullptr && line == nullptr) {
        complain("debug: %s has no saved run", finding->id);
    }
    return line == nullptr ? nullptr : line + strlen(REPLAY_LABEL);
}

static const char *command_beside(struct text_pool *texts, const char *failure)
{
    const char *ending = strrchr(failure, '.');
    const int size = (int)(ending == nullptr ? strlen(failure) : (size_t)(ending - failure));
    const char *path = text_format(texts, "%.*s.command", size, failure);
    struct bytes command = {0};
    if (file_read_text(texts, path, &command) != ERR_OK) {
        complain("debug: %s cannot be read; name the program with --check NAME, --sink SINK or "
                 "-- COMMAND",
                 path);
        return nullptr;
    }
    return text_copy(texts, command);
}

/* `stored` is the saved file, its flags, and perhaps "--" and a command. The user's flags override those. */
static void join_words(const struct request *request,
                       char *const *stored,
                       const char *failure_or_null,
                       struct buffer *words)
{
    *BUFFER_ADD(words, const char *) = failure_or_null != nullptr ? failure_or_null : *stored;
    for (stored++; *stored != nullptr && strcmp(*stored, "--") != 0; stored++) {
        *BUFFER_ADD(words, const char *) = *stored;
    }
    for (const struct project_flag *flag = request->given.flags; flag != nullptr;
         flag = flag->next) {
        request_add_flag(request, *flag, words);
    }
    for (; *stored != nullptr; stored++) {
        *BUFFER_ADD(words, const char *) = *stored;
    }
}

/* The stored text may come from another machine, so no shell gets it. */
static enum status run_stored(const struct request *request, command_runner *run)
{
    const char *failure = file_exists(request->names[0]) ? request->names[0] : nullptr;
    const char *text =
        failure != nullptr ? command_beside(request->texts, failure) : command_of_finding(request);
    if (text == nullptr) {
        return STATUS_USAGE;
    }
    text = text_format(request->texts, "%.*s", (int)strcspn(text, "\n"), text);
    wordexp_t stored = {0};
    /* NOLINTNEXTLINE(concurrency-mt-unsafe): one thread */
    if (wordexp(text, &stored, WRDE_NOCMD) != 0 || stored.we_wordc < 3 ||
        strcmp(stored.we_wordv[1], "replay") != 0) {
        complain("debug: the stored command is not a plain replay; type it with debug in place of "
                 "replay: %s",
                 words_printable(request->texts, bytes_of_text(text)));
        wordfree(&stored);
        return STATUS_USAGE;
    }
    struct buffer words = {0};
    join_words(request, stored.we_wordv + 2, failure, &words);
    struct command_line line = *request->line;
    line.words = BUFFER_AT(&words, const char *, 0);
    line.count = BUFFER_COUNT(&words, const char *);
    const enum status status = project_repeat_run(&line, run);
    buffer_fini(&words);
    wordfree(&stored);
    return status;
}

enum status debug_line_run(const struct command_line *line, command_runner *run)
{
    struct text_pool texts = {0};
    struct request request = {.texts = &texts, .line = line};
    const bool is_short = request_read(&request) && request.name_count == 1 &&
                          request.own_count == line->count &&
                          project_check_value(&request.given, OPTION_SINK) == nullptr &&
                          project_check_value(&request.given, OPTION_CHECK) == nullptr;
    const enum status status = is_short ? run_stored(&request, run) : project_repeat_run(line, run);
    text_pool_fini(&texts);
    return status;
}
