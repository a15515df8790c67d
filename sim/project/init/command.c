/* init: write a sinkproof.yaml with a check for each program of the project. */
#include "sim/sweep/command.h"

#include "sim/os/escape.h"
#include "sim/os/files.h"
#include "sim/os/words.h"
#include "sim/project/init/draft.h"
#include "sim/project/init/programs.h"
#include "sim/project/init/workers.h"
#include "sim/sweep/session.h"

#include <string.h>
#include <unistd.h>

#define CHECKS_MAX 20u
#define NOTHING_FOUND                                                                              \
    "init: no worker, Flink job or connector was recognised below this folder; for a worker, "     \
    "run sinkproof init -- COMMAND, and for a new project, sinkproof new-sink"

static const char heading[] =
    "# The checks of this project. `sinkproof check` runs them all, and `sinkproof check NAME` "
    "runs one.\n"
    "# Each key is a flag without its dashes, and flags on the command line override it.\n"
    "checks:\n";

static void print_lines(struct text_pool *texts, const char *text)
{
    for (struct bytes rest = bytes_of_text(text); rest.size > 0;) {
        (void)escape_terminal(stdout, text_copy(texts, words_split(&rest, '\n')), SIZE_MAX);
        (void)putchar('\n');
    }
}

/* What init could not decide or read. */
static void print_doubts(struct project *project, const struct project_program *program)
{
    struct text_pool *texts = project->texts;
    (void)fputs(program == NULL ? "" : "These may be workers, but got no check:\n", stdout);
    for (uint32_t i = 0; i < DOUBTFUL_MAX && program != NULL; i++, program = program->next) {
        print_lines(
            texts,
            program->words[0] == NULL
                ? text_format(
                      texts, "  whatever runs %s: %s.", program->path, program->doubt_or_null)
                : text_format(texts,
                              "  %s\n    From %s; %s.",
                              argv_line(texts, program_command(texts, program)),
                              program->origin,
                              program->doubt_or_null));
    }
    (void)fputs(program == NULL ? "" : "  and more\n", stdout);
    print_lines(texts, project->problems);
    if (!project->is_whole) {
        (void)puts("  The project has too many files, so the deepest were not looked at.");
    }
}

static enum status write_file(struct project *project,
                              const struct program_list *programs,
                              const struct program_list *doubtful)
{
    struct draft draft = {.project = project,
                          .file = fopen(PROJECT_CONFIG_DEFAULT, "wx"),
                          .names = "",
                          .guesses = ""};
    if (draft.file == NULL) {
        complain("init: " PROJECT_CONFIG_DEFAULT " cannot be created");
        return STATUS_USAGE;
    }
    (void)fputs(heading, draft.file);
    const struct project_program *program = programs->first;
    for (uint32_t i = 0; i < CHECKS_MAX && program != NULL; i++, program = program->next) {
        draft_add(&draft, program);
    }
    if (programs->first == programs->last && file_exists("accepted.txt")) {
        draft_set(&draft, "accept", "accepted.txt");
    }
    const bool has_failed = ferror(draft.file) != 0;
    if (fclose(draft.file) != 0 || has_failed) {
        (void)unlink(PROJECT_CONFIG_DEFAULT);
        complain("init: " PROJECT_CONFIG_DEFAULT " cannot be written");
        return STATUS_USAGE;
    }
    (void)printf("Wrote " PROJECT_CONFIG_DEFAULT " with these checks:%s\n", draft.names);
    print_lines(project->texts, draft.guesses);
    if (program != NULL) {
        (void)printf("  Only the first %u programs got a check.\n", CHECKS_MAX);
    }
    print_doubts(project, doubtful->first);
    (void)puts("next: sinkproof check");
    return STATUS_OK;
}

static enum status describe(struct project *project, const struct options *options)
{
    struct program_list programs = {0};
    struct program_list doubtful = {0};
    if (options->argument_count > 0) {
        const size_t count = options->argument_count;
        const char **words = text_memory(project->texts, count + 1, sizeof(*words));
        memcpy(words, options->arguments, count * sizeof(*words));
        const struct project_program given = {
            .kind = PROGRAM_WORKER, .path = "worker", .module = "", .folder = "", .words = words};
        (void)program_list_add(project->texts, &programs, given);
    } else {
        programs_find(project, &programs);
        workers_find(project, &programs, &doubtful);
    }
    if (programs.first == NULL) {
        print_doubts(project, doubtful.first);
        (void)fflush(stdout);
        complain("%s",
                 doubtful.first != NULL
                     ? "init: choose the worker's command, and run sinkproof init -- COMMAND"
                     : NOTHING_FOUND);
        return STATUS_USAGE;
    }
    return write_file(project, &programs, &doubtful);
}

enum status command_init(const struct options *options)
{
    if (options->argument_count != options->trailing_count) {
        complain("init: \"%s\": it looks at the current folder; put -- before a worker's command",
                 options->arguments[0]);
        return STATUS_USAGE;
    }
    if (file_exists(PROJECT_CONFIG_DEFAULT)) {
        complain("init: " PROJECT_CONFIG_DEFAULT " exists already, and was left as it is");
        return options->trailing_count == 0 ? STATUS_OK
                                            : STATUS_USAGE; /* a command would be lost */
    }
    struct text_pool texts = {0};
    struct project project;
    project_init(&project, &texts);
    const enum status status = describe(&project, options);
    project_fini(&project);
    text_pool_fini(&texts);
    return status;
}
