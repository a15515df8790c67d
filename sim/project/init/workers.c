#include "sim/project/init/workers.h"

#include "sim/os/words.h"
#include "sim/project/init/imports.h"
#include "sim/project/init/shell.h"

#include <string.h>

#define CANDIDATES_MAX 200u
/* These describe the image, or sinkproof sets them. */
#define NOT_THE_PROGRAMS                                                                           \
    "^(PATH|HOME|PORT|LANG|LANGUAGE|LC_ALL|DEBIAN_FRONTEND|CGO_ENABLED|JAVA_.*|PYTHON.*|PIP_.*|"   \
    "UV_.*|"                                                                                       \
    "POETRY_.*|NPM_.*|GO[A-Z0-9]*(PATH|OS|ARCH|MODULE|PROXY|FLAGS)|GOOGLE_APPLICATION_"            \
    "CREDENTIALS|"                                                                                 \
    ".*_EMULATOR_HOST|.*_(PROXY|proxy))$"

static const struct language *const languages[] = {
    &language_python, &language_node, &language_jvm, &language_go};

/* How sure it is that a program gets messages. */
enum evidence {
    EVIDENCE_NONE = 0,
    EVIDENCE_DECLARED,  /* only that the project starts it */
    EVIDENCE_IN_MODULE, /* code that it may load at run time does */
    EVIDENCE_LIKELY,
    EVIDENCE_SURE,
};

struct candidate {
    struct project_program program;
    enum evidence evidence;
};

struct search {
    struct project *project;
    const struct launch *launches;
    struct candidate *candidates; /* those that launches start come first in each language */
    size_t count;
};

static const struct language *language_of(const char *path)
{
    size_t index = 0;
    while (index + 1 < ARRAY_COUNT(languages) && !path_ends_in(path, languages[index]->endings)) {
        index++;
    }
    return languages[index];
}

static const char *first_with(struct project *project, const char *const *paths, const char *parts)
{
    for (; *paths != NULL; paths++) {
        const struct source source = project_source(project, *paths);
        if (source_mentions(&source, parts)) {
            return *paths;
        }
    }
    return NULL;
}

/* A route of Apache Camel may be written in YAML or XML. NULL if none reads messages. */
static const char *camel_route_of(struct project *project, const char *module)
{
    const char *folder = text_format(project->texts, "%ssrc/main/resources/", module);
    for (const char *const *path = project->paths; *path != NULL; path++) {
        if (path_is_in(*path, folder) && path_ends_in(*path, ".yaml .xml")) {
            const struct source source = project_source(project, *path);
            if (source_has(&source, "from:?" SPACE "+uri[:=] *\"?(kafka|google-pubsub)")) {
                return *path;
            }
        }
    }
    return NULL;
}

static enum evidence weigh(struct project *project, struct project_program *program)
{
    const struct language *language = language_of(program->path);
    const char *const *reached = imports_reached(project, language, program);
    program->reader_or_null = first_with(project, reached, language->reads);
    if (program->reader_or_null == NULL && program->reaches_all) {
        program->reader_or_null = camel_route_of(project, program->module);
    }
    if (program->reader_or_null == NULL && program->is_function) {
        /* An HTTP function may serve anything. */
        program->reader_or_null = program->path;
        return first_with(project, reached, "essage|event|Event") != NULL ? EVIDENCE_SURE
                                                                          : EVIDENCE_LIKELY;
    }
    if (program->reader_or_null != NULL) {
        /* A producer often shares a file of clients with its consumer. */
        const struct source name = {project->texts, "", program->path};
        return strcmp(program->reader_or_null, program->path) != 0 && !program->reaches_all &&
                       source_mentions(&name, "roduce|ublish|Send|send|generat|migrat") &&
                       !source_mentions(&name, "onsum|ubscri")
                   ? EVIDENCE_IN_MODULE
                   : EVIDENCE_SURE;
    }
    program->reader_or_null = first_with(project, reached, language->may_read);
    if (program->reader_or_null != NULL) {
        return EVIDENCE_LIKELY;
    }
    program->reader_or_null =
        first_with(project, imports_all(project, language, program->module), language->reads);
    return program->reader_or_null != NULL ? EVIDENCE_IN_MODULE
           : program->is_declared          ? EVIDENCE_DECLARED
                                           : EVIDENCE_NONE;
}

/* Those that can hold outside the image go under the program's own. */
static void add_variables(struct project *project,
                          struct project_program *program,
                          const struct project_variable *variables,
                          const char *origin)
{
    struct text_pool *texts = project->texts;
    const struct project_variable *old = program->variables;
    for (const struct project_variable *at = variables; at != NULL; at = at->next) {
        const bool names_folder = at->value[0] == '/' && path_ends_in(at->name, "HOME DIR ENV");
        if (variables_value(program->variables, at->name) == NULL && at->value[0] != '\0' &&
            !names_folder && !source_has(&(struct source){texts, "", at->name}, NOT_THE_PROGRAMS)) {
            program->variables = variables_with(texts, program->variables, at->name, at->value);
        }
    }
    if (program->variables != old) {
        const char *earlier = program->variables_origin_or_null;
        program->variables_origin_or_null =
            earlier == NULL ? origin : text_format(texts, "%s and %s", earlier, origin);
    }
}

/* .env itself is not read, because it may hold secrets and sinkproof.yaml is committed. */
static void add_example_variables(struct project *project, struct project_program *program)
{
    for (const char *const *name = ARGV(".env.example", ".env.sample", ".env.template");
         *name != NULL;
         name++) {
        const char *folder = project_module(project, program->path, *name);
        const struct source example = project_source_in(project, folder, *name);
        const struct project_variable *variables = NULL;
        for (struct bytes rest = bytes_of_text(example.text); rest.size > 0;) {
            const char *line = text_copy(project->texts, words_split(&rest, '\n'));
            const char *const *words =
                shell_next(&(struct shell){project->texts, line, variables, NULL});
            for (; words != NULL && *words != NULL; words++) {
                (void)shell_assign(project->texts, *words, &variables);
            }
        }
        add_variables(project, program, variables, example.path);
    }
}

/* One file may hold several functions, and a launch names its function in its own way. */
static bool is_known(const struct search *search, const struct project_program *program)
{
    bool is = false;
    for (size_t i = 0; i < search->count; i++) {
        const struct project_program *other = &search->candidates[i].program;
        is |= strcmp(other->path, program->path) == 0 &&
              (other->is_declared || program->function_or_null == NULL);
    }
    return is;
}

static void consider(struct search *search, const struct project_program *program)
{
    if (search->count < CANDIDATES_MAX && !is_known(search, program)) {
        struct candidate *candidate = &search->candidates[search->count++];
        candidate->program = *program;
        candidate->evidence = weigh(search->project, &candidate->program);
    }
}

/* An image whose command is not understood still tells the variables of its module's program. */
static void add_module_variables(const struct search *search, struct project_program *program)
{
    const char *manifests = language_of(program->path)->manifests;
    for (const struct launch *launch = search->launches; launch != NULL; launch = launch->next) {
        const char *module = project_module(search->project, launch->folders[0], manifests);
        if (strcmp(module, program->module) == 0 && launch->variables != NULL) {
            add_variables(search->project, program, launch->variables, launch->origin);
            return;
        }
    }
}

static void search_language(struct search *search, const struct language *language)
{
    struct project *project = search->project;
    struct program_list inferred = {0};
    const char *const *paths = imports_all(project, language, "");
    for (const char *const *path = paths; *path != NULL; path++) {
        const struct source source = project_source(project, *path);
        const char *module = project_module(project, *path, language->manifests);
        language->infer(project, &source, module, &inferred);
    }
    for (const struct launch *at = search->launches; at != NULL && paths[0] != NULL;
         at = at->next) {
        struct program_list adopted = {0};
        language->adopt(project, at, inferred.first, &adopted);
        if (adopted.first != NULL) {
            adopted.first->origin = at->origin;
            adopted.first->is_declared = true;
            add_variables(project, adopted.first, at->variables, at->origin);
            consider(search, adopted.first);
        }
    }
    for (struct project_program *at = inferred.first; at != NULL; at = at->next) {
        add_module_variables(search, at);
        consider(search, at);
    }
}

/* A declared program is better than an inferred one, unless there is less sign that it is the worker. */
static bool is_beaten(const struct search *search, const struct candidate *candidate)
{
    const struct project_program *program = &candidate->program;
    bool is = false;
    for (size_t i = 0; i < search->count; i++) {
        const struct candidate *other = &search->candidates[i];
        is |= other->program.is_declared && !program->is_declared &&
              other->evidence >= candidate->evidence &&
              strcmp(other->program.module, program->module) == 0;
    }
    return is;
}

/* A file that another candidate imports is a part of that program, whatever it does when it is run. */
static bool is_imported(const struct search *search, const struct candidate *candidate)
{
    const struct project_program *program = &candidate->program;
    bool is = false;
    for (size_t i = 0; i < search->count && !program->is_declared && !program->is_function; i++) {
        const struct project_program *other = &search->candidates[i].program;
        is |= other->reader_or_null != NULL && search->candidates[i].evidence == EVIDENCE_SURE &&
              strcmp(other->reader_or_null, program->path) == 0 &&
              strcmp(other->path, program->path) != 0 &&
              words_contain("main index app server __main__ Main Application",
                            bytes_of_text(path_stem(search->project->texts, other->path)));
    }
    return is;
}

void workers_find(struct project *project,
                  struct program_list *programs,
                  struct program_list *left_out)
{
    struct search search = {
        .project = project,
        .launches = launches_read(project),
        .candidates = text_memory(project->texts, CANDIDATES_MAX, sizeof(struct candidate)),
    };
    for (size_t i = 0; i < ARRAY_COUNT(languages); i++) {
        search_language(&search, languages[i]);
    }
    /* Beside a Flink job or a sink, only a sure worker gets a check. */
    enum evidence best = programs->first == NULL ? EVIDENCE_DECLARED : EVIDENCE_SURE;
    for (size_t i = 0; i < search.count; i++) {
        best = search.candidates[i].evidence > best ? search.candidates[i].evidence : best;
    }
    for (size_t i = 0; i < search.count; i++) {
        struct candidate *candidate = &search.candidates[i];
        const char *reader = candidate->program.reader_or_null;
        const bool is_notable =
            candidate->evidence >= EVIDENCE_LIKELY &&
            (candidate->program.is_declared || strcmp(reader, candidate->program.path) == 0);
        if (candidate->evidence == best && !is_beaten(&search, candidate) &&
            !is_imported(&search, candidate)) {
            add_example_variables(project, &candidate->program);
            (void)program_list_add(project->texts, programs, candidate->program);
        } else if (is_notable) {
            (void)program_list_add(project->texts, left_out, candidate->program);
        }
    }
}

const char *worker_unset_variables(struct project *project, const struct project_program *worker)
{
    struct text_pool *texts = project->texts;
    const struct language *language = language_of(worker->path);
    const char *names = "";
    for (const char *const *path = imports_reached(project, language, worker); *path != NULL;
         path++) {
        for (size_t i = 0; i < ARRAY_COUNT(language->variables) && language->variables[i] != NULL;
             i++) {
            struct source rest = project_source(project, *path);
            for (const char *found = source_take(&rest, language->variables[i]); found != NULL;
                 found = source_take(&rest, language->variables[i])) {
                const struct source name = {
                    texts, "", source_find(&(struct source){texts, "", found}, "([A-Za-z0-9_]+)$")};
                if (variables_value(worker->variables, name.text) == NULL &&
                    !words_contain(names, bytes_of_text(name.text)) &&
                    !words_contain("GOOGLE_CLOUD_PROJECT KAFKA_BOOTSTRAP_SERVERS",
                                   bytes_of_text(name.text)) &&
                    !source_has(&name, NOT_THE_PROGRAMS)) {
                    names = text_format(texts, "%s %s", names, name.text);
                }
            }
        }
    }
    return names;
}
