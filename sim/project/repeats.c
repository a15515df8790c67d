#include "sim/project/repeats.h"

#include "sim/os/complain.h"
#include "sim/os/files.h"

#include <string.h>

/* --sink joins several files with commas. Returns the arguments of a job, which begin with "--". */
static const char *const *
add_target(const struct request *request, const struct project_check *check, struct buffer *words)
{
    const char *const *word = check->words;
    const char *sink = *word;
    for (word++; *word != NULL && strcmp(*word, "--") != 0; word++) {
        sink = text_format(request->texts, "%s,%s", sink, *word);
    }
    const bool is_built_in = strchr(sink, '.') == NULL && !file_exists(sink) &&
                             project_check_value(check, OPTION_CLASSPATH) == NULL &&
                             project_check_value(&request->given, OPTION_CLASSPATH) == NULL;
    if (!is_built_in) {
        request_add_flag(
            request, (struct project_flag){.id = OPTION_SINK, .value_or_null = sink}, words);
    }
    return word;
}

static void
list_words(const struct request *request, const struct project_check *check, struct buffer *words)
{
    const struct command_line *line = request->line;
    const bool has_program = request->own_count < line->count ||
                             project_check_value(&request->given, OPTION_SINK) != NULL;
    buffer_append(words,
                  (struct bytes){(const uint8_t *)request->names,
                                 request->name_count * sizeof(*request->names)});
    for (const struct project_flag *flag = check->flags; flag != NULL; flag = flag->next) {
        if (request_keeps(request, flag) && request_shapes_runs(check, flag->id) &&
            option_is_of_command(flag->id, line->command) &&
            (!has_program || flag->id == OPTION_DEFINE)) {
            request_add_flag(request, *flag, words);
        }
    }
    for (const struct project_flag *flag = request->given.flags; flag != NULL; flag = flag->next) {
        request_add_flag(request, *flag, words);
    }
    for (size_t i = request->own_count; i < line->count; i++) {
        *BUFFER_ADD(words, const char *) = line->words[i];
    }
    if (has_program) {
        return;
    }
    if (check->is_worker) {
        *BUFFER_ADD(words, const char *) = "--";
    }
    for (const char *const *word = check->is_worker ? check->words
                                                    : add_target(request, check, words);
         *word != NULL;
         word++) {
        *BUFFER_ADD(words, const char *) = *word;
    }
}

static enum status run_request(struct request *request, command_runner *run)
{
    const char *name = project_check_value(&request->given, OPTION_CHECK);
    const char *path = project_check_value(&request->given, OPTION_CONFIG);
    if (name == NULL && path != NULL) {
        complain("%s: --config: wanted beside it: --check NAME", request->line->command);
        return STATUS_USAGE;
    }
    if (name == NULL || request->name_count == 0) {
        return run(request->line);
    }
    struct document file;
    request->checks = project_config_open(request->texts, path, &file);
    if (request->checks == NULL) {
        complain("%s", file.problem_or_null);
        return STATUS_USAGE;
    }
    const struct project_check *check = request->checks;
    while (check != NULL && strcmp(check->name, name) != 0) {
        check = check->next;
    }
    if (check == NULL) {
        complain("%s: %s has no check \"%s\"", request->line->command, file.path, name);
        return STATUS_USAGE;
    }
    struct buffer words = {0};
    list_words(request, check, &words);
    const enum status status = request_run(request, check, &words, run);
    buffer_fini(&words);
    return status;
}

enum status project_repeat_run(const struct command_line *line, command_runner *run)
{
    struct text_pool texts = {0};
    struct request request = {.texts = &texts, .line = line};
    const enum status status = request_read(&request) ? run_request(&request, run) : run(line);
    text_pool_fini(&texts);
    return status;
}
