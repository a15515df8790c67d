#include "sim/project/init/workers.h"

#include "sim/os/words.h"
#include "sim/project/init/environment.h"
#include "sim/project/init/language.h"

#include <string.h>

#define WORKER_NAMES   "onsum|ubscrib|orker|isten|rocessor|eceiver"
#define SERVER_NAMES   "api|web|monitor|admin"
#define PRODUCER_NAMES "roduce|ublish|Send|send|generat|migrat|seed"
#define ASIDE_FOLDERS  "example/|examples/|scripts/|tools/|utils/|bench|e2e"

static const struct language *const languages[] = {
    &language_python, &language_node, &language_jvm, &language_go};

static bool equal(const char *a, const char *b)
{
    return strcmp(a, b) == 0;
}

/* --- a declared program ------------------------------------------------------------------------ */

/* The first path in a text that exists only in the image, or NULL. */
static const char *image_path_in(struct text_pool *texts, const char *text)
{
    struct source rest = {texts, "", text_format(texts, " %s", text)};
    const char *path = NULL;
    do {
        path = source_take(&rest, "[ =:\"'](/[A-Za-z][^ \"';\n]*)");
    } while (path != NULL && text_has(texts, path, "^/(dev|tmp|proc|bin|usr/bin)(/|$)"));
    return path;
}

/* A script that does more than start the program is run as it is, if nothing in it needs the image. */
static void keep_script(struct project *project,
                        const struct language *language,
                        const struct launch *launch,
                        struct project_program *program)
{
    struct text_pool *texts = project->texts;
    const struct launch *whole = launch->whole_or_null;
    const char *script = whole->script_or_null == NULL
                             ? argv_line(texts, whole->words)
                             : project_source(project, whole->script_or_null).text;
    if (!language->runs_from_source || text_has(texts, script, "(^|[ ;&'])cd ") ||
        image_path_in(texts, script) != NULL) {
        program->doubt_or_null = text_format(texts,
                                             "it is started by a script that needs its image: %s",
                                             argv_line(texts, whole->words));
        return;
    }
    program->words = whole->script_or_null == NULL
                         ? whole->words
                         : argv_join(texts,
                                     ARGV(whole->words[0],
                                          path_from(texts, program->folder, whole->script_or_null)),
                                     whole->words + 2);
    program->variables = whole->variables;
    program_note(texts,
                 program,
                 "That script runs as it is, so the programs that it calls must be on PATH.");
}

static void declare(struct project *project,
                    const struct language *language,
                    const struct launch *launch,
                    struct project_program *program)
{
    struct text_pool *texts = project->texts;
    const struct project_variable *own = program->variables;
    program->origin = launch->origin;
    program->name_or_null = launch->name_or_null;
    program->declared_or_null = launch->declared;
    program->is_declared = true;
    program->variables = launch->variables;
    if (launch->note_or_null != NULL) {
        program_note(texts, program, launch->note_or_null);
    }
    if (launch->whole_or_null != NULL) {
        keep_script(project, language, launch, program);
    }
    environment_leave_image(texts, program);
    program->variables = variables_join(texts, program->variables, own);
    const char *path = image_path_in(texts, argv_line(texts, program->words));
    if (launch->doubt_or_null != NULL) {
        program->doubt_or_null = launch->doubt_or_null;
    } else if (path != NULL && program->doubt_or_null == NULL) {
        program->doubt_or_null = text_format(texts, "%s may exist only in its image", path);
    }
}

/* --- the candidates of a language -------------------------------------------------------------- */

static bool is_known(const struct program_list *candidates,
                     const struct project_program *program,
                     struct text_pool *texts)
{
    bool is = false;
    for (const struct project_program *at = candidates->first; at != NULL && !is; at = at->next) {
        if (equal(at->path, program->path) &&
            (at->doubt_or_null == NULL || program->declared_or_null == NULL ||
             program->doubt_or_null != NULL)) {
            /* One file may hold several functions, and one Compose file may start a program in several ways. */
            const bool is_sibling =
                (at->declared_or_null == NULL) == (program->declared_or_null == NULL) &&
                (at->function_or_null != NULL || equal(at->origin, program->origin)) &&
                !path_ends_in(at->origin, "package.json");
            is =
                !is_sibling || equal(argv_line(texts, at->words), argv_line(texts, program->words));
        }
    }
    return is;
}

static void consider(struct project *project,
                     const struct language *language,
                     struct code all,
                     struct project_program program,
                     struct program_list *candidates)
{
    program.code = code_of_module(all, program.module);
    if (program.reader_or_null == NULL) {
        program.reader_or_null =
            code_reader(program.code, program.starts_module ? NULL : program.path);
    }
    if (program.reader_or_null == NULL &&
        !(program.is_declared && code_reader(program.code, NULL) != NULL)) {
        return;
    }
    const struct source source = project_source(project, program.path);
    if (program.declared_or_null == NULL && program.function_or_null == NULL &&
        program.doubt_or_null == NULL && source_mentions(&source, language->arguments)) {
        program.doubt_or_null = "it may need arguments, and no file declares them";
    }
    if (!is_known(candidates, &program, project->texts)) {
        program.language = language;
        (void)program_list_add(project->texts, candidates, program);
    }
}

static void find_candidates(struct project *project,
                            const struct language *language,
                            struct launch *launches,
                            struct program_list *candidates)
{
    const struct code all = code_of_project(project, language);
    struct program_list inferred = {0};
    for (size_t i = 0; i < all.count;) {
        const struct code module = code_of_module(all, all.files[i].module);
        language->infer(project, module, &inferred);
        i += module.count;
    }
    for (struct launch *at = launches; at != NULL && all.count > 0; at = at->next) {
        struct program_list adopted = {0};
        language->adopt(project, at, inferred.first, &adopted);
        if (adopted.first != NULL) {
            at->is_understood = true;
            declare(project, language, at, adopted.first);
            consider(project, language, all, *adopted.first, candidates);
        }
    }
    for (const struct project_program *at = inferred.first; at != NULL; at = at->next) {
        consider(project, language, all, *at, candidates);
    }
    for (const struct code_file *file = all.files; file < all.files + all.count; file++) {
        const char *path = file->source.path;
        const struct project_program unknown = {.path = path,
                                                .module = file->module,
                                                .words = ARGV_NONE,
                                                .doubt_or_null = "it reads messages"};
        if (file->reader_or_null == path) {
            (void)program_list_add(project->texts, candidates, unknown);
        }
    }
}

/* --- choosing among them ----------------------------------------------------------------------- */

static bool
is_named(struct text_pool *texts, const struct project_program *program, const char *names)
{
    const char *own = program->path + strlen(program->module);
    const char *last =
        program->words[0] == NULL ? "" : path_name(program->words[argv_count(program->words) - 1]);
    const char *name = program->name_or_null != NULL ? program->name_or_null : "";
    return text_mentions(text_format(texts, "%s %s %s", own, last, name), names);
}

/* Whether `other` leaves it open that `program` is the worker. Both lead to code that gets messages. */
static bool is_rival(struct text_pool *texts,
                     const struct project_program *program,
                     const struct project_program *other)
{
    const bool shares_reader = equal(program->reader_or_null, other->reader_or_null);
    const bool is_part = !other->is_declared && equal(other->path, program->reader_or_null) &&
                         !equal(other->path, program->path);
    if (!program->is_declared) {
        return other->is_declared ||
               (!is_part && !text_mentions(other->path + strlen(other->module), ASIDE_FOLDERS) &&
                !is_named(texts, other, PRODUCER_NAMES));
    }
    /* Programs that share that code cannot be told apart by it, but may be by their names. */
    const bool reads_itself =
        equal(program->path, program->reader_or_null) && !equal(program->path, other->path);
    return shares_reader && !is_part && !reads_itself && program->function_or_null == NULL &&
           (!is_named(texts, program, WORKER_NAMES) || is_named(texts, program, SERVER_NAMES)) &&
           !(equal(program->path, other->path) && other->doubt_or_null != NULL) &&
           ((other->is_declared && !is_named(texts, other, PRODUCER_NAMES)) ||
            is_named(texts, other, WORKER_NAMES));
}

/* NULL if it gets a check. */
static const char *doubt_of(struct text_pool *texts,
                            const struct launch *launches,
                            const struct program_list *candidates,
                            const struct project_program *program)
{
    if (program->doubt_or_null != NULL) {
        return program->doubt_or_null;
    }
    if (program->reader_or_null == NULL) {
        return "its imports lead to no code that reads messages";
    }
    if (!equal(program->reader_or_null, program->path) && !program->starts_module &&
        is_named(texts, program, PRODUCER_NAMES) && !is_named(texts, program, WORKER_NAMES)) {
        return "it may only send messages";
    }
    if (!program->is_declared &&
        text_mentions(program->path + strlen(program->module), ASIDE_FOLDERS)) {
        return "no file declares it";
    }
    for (const struct launch *at = launches; at != NULL && !program->is_declared; at = at->next) {
        if (!at->is_understood && at->whole_or_null == NULL &&
            equal(at->folders[0], program->module)) {
            return text_format(texts,
                               "%s declares a command that was not understood: %s",
                               at->origin,
                               at->declared);
        }
    }
    for (const struct project_program *at = candidates->first; at != NULL; at = at->next) {
        if (at != program && at->reader_or_null != NULL && equal(at->module, program->module) &&
            is_rival(texts, program, at)) {
            return program->is_declared ? text_format(texts,
                                                      "it shares %s with other programs",
                                                      program->reader_or_null)
                                        : "no file declares it";
        }
    }
    return NULL;
}

/* Whether a list says enough about a candidate: it has the same command, or a program that leads to the candidate's
 * file. With `by_module`, any program of its module does. */
static bool is_covered(struct text_pool *texts,
                       const struct program_list *programs,
                       const struct project_program *program,
                       bool by_module)
{
    bool is = false;
    for (const struct project_program *at = programs->first; at != NULL && !is; at = at->next) {
        is =
            (equal(at->module, program->module) &&
             (by_module || equal(argv_line(texts, at->words), argv_line(texts, program->words)))) ||
            (!program->is_declared && program->function_or_null == NULL &&
             at->reader_or_null != NULL && equal(at->reader_or_null, program->path));
    }
    return is;
}

void workers_find(struct project *project,
                  struct program_list *programs,
                  struct program_list *doubtful)
{
    struct text_pool *texts = project->texts;
    struct launch *launches = launches_read(project);
    struct program_list candidates = {0};
    struct program_list rest[2] = {0}; /* those that lead to messages are likelier */
    for (size_t i = 0; i < ARRAY_COUNT(languages); i++) {
        find_candidates(project, languages[i], launches, &candidates);
    }
    for (const struct project_program *at = candidates.first; at != NULL; at = at->next) {
        struct project_program program = *at;
        program.doubt_or_null = doubt_of(texts, launches, &candidates, at);
        if (program.doubt_or_null == NULL) {
            environment_add_others(project, launches, &program);
        }
        struct program_list *doubted = &rest[at->reader_or_null == NULL];
        (void)program_list_add(texts, program.doubt_or_null == NULL ? programs : doubted, program);
    }
    for (size_t i = 0, count = 0; i < ARRAY_COUNT(rest); i++) {
        for (const struct project_program *at = rest[i].first; at != NULL && count <= DOUBTFUL_MAX;
             at = at->next) {
            if (!is_covered(texts, programs, at, at->reader_or_null == NULL) &&
                !is_covered(texts, doubtful, at, at->words[0] == NULL)) {
                (void)program_list_add(texts, doubtful, *at);
                count++;
            }
        }
    }
}
