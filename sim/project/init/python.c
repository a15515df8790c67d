/* Workers in Python. */
#include "sim/os/files.h"
#include "sim/os/words.h"
#include "sim/project/init/language.h"

#include <string.h>

#define MANIFESTS "requirements.txt pyproject.toml setup.py Pipfile"
#define SERVERS                                                                                    \
    "gunicorn uvicorn hypercorn waitress-serve flask fastapi faust faststream celery daphne"
#define QUOTE "[\"']"

/* The words that run a program of the module's Python environment, from the program's folder. */
static const char *const *
tool_of(struct project *project, const struct project_program *program, const char *name)
{
    struct text_pool *texts = project->texts;
    const char *found = NULL;
    for (const char *const *folder = ARGV(program->module, ""); *folder != NULL; folder++) {
        for (const char *const *bin = ARGV(".venv/bin/", "venv/bin/"); *bin != NULL; bin++) {
            const char *path = path_join(texts, *folder, *bin);
            found = found == NULL && project_has(project, path, "python") ? path : found;
        }
    }
    if (found == NULL && project_has(project, program->module, "uv.lock")) {
        found = path_join(texts, program->module, ".venv/bin/");
    }
    if (found != NULL) {
        const char *path = text_format(texts, "%s%s", found, name);
        return argv_join(texts, ARGV(path_from(texts, program->folder, path)), ARGV_NONE);
    }
    return project_has(project, program->module, "poetry.lock")
               ? argv_join(texts, ARGV("poetry", "run", name), ARGV_NONE)
               : argv_join(texts, ARGV(strcmp(name, "python") == 0 ? "python3" : name), ARGV_NONE);
}

static const char *build_of(struct project *project, const char *module, bool needs_project)
{
    if (project_has(project, module, ".venv/bin/python venv/bin/python")) {
        return NULL;
    }
    if (project_has(project, module, "uv.lock poetry.lock")) {
        return project_has(project, module, "uv.lock") ? "uv sync" : "poetry install";
    }
    if (!needs_project && project_has(project, module, "requirements.txt")) {
        return "pip install -r requirements.txt";
    }
    return project_has(project, module, "pyproject.toml setup.py") ? "pip install -e ." : NULL;
}

/* The program's words are the arguments of the tool. */
static struct project_program *add(struct project *project,
                                   struct program_list *programs,
                                   const char *tool,
                                   struct project_program program)
{
    program.module = project_module(project, program.path, MANIFESTS);
    program.words = argv_join(project->texts, tool_of(project, &program, tool), program.words);
    program.build_or_null = build_of(project, program.module, false);
    return program_list_add(project->texts, programs, program);
}

static char *replaced(struct text_pool *texts, struct bytes text, char old, char new)
{
    char *copy = text_copy(texts, text);
    for (char *at = strchr(copy, old); at != NULL; at = strchr(at, old)) {
        *at = new;
    }
    return copy;
}

/* "app/main.py" gives "app.main". */
static const char *dotted(struct text_pool *texts, const char *folder, const char *path)
{
    const char *ending = path_ends_in(path, "/__main__.py") ? "/__main__.py" : ".py";
    struct bytes name = bytes_of_text(path + strlen(folder));
    name.size -= name.size > strlen(ending) ? strlen(ending) : strlen(".py");
    return replaced(texts, name, '/', '.');
}

/* The folder from which a file's imports are found, if that is not its own; else NULL. */
static const char *import_root(struct project *project, const struct source *source)
{
    struct text_pool *texts = project->texts;
    const char *own = path_folder(texts, source->path);
    struct source rest = *source;
    for (const char *name = ""; name != NULL && own[0] != '\0';) {
        name = source_take(&rest, "^(from +\\.|from +" IDENTIFIER "|import +" IDENTIFIER ")");
        const char *top = name == NULL ? "." : strrchr(name, ' ') + 1;
        const char *files = text_format(texts, "%s/ %s.py", top, top);
        for (const char *folder = own; name != NULL && top[0] != '.' && folder[0] != '\0' &&
                                       !project_has(project, folder, files);) {
            folder = path_join(texts, folder, "../");
            if (project_has(project, folder, files)) {
                return folder;
            }
        }
        if (name != NULL && top[0] == '.') {
            const char *folder = path_join(texts, own, "../");
            while (folder[0] != '\0' && project_has(project, folder, "__init__.py")) {
                folder = path_join(texts, folder, "../");
            }
            return folder;
        }
    }
    return NULL;
}

static void add_function(struct project *project,
                         struct program_list *programs,
                         struct project_program program,
                         const char *signature_or_null)
{
    struct text_pool *texts = project->texts;
    program.origin = text_format(texts, "the function in %s", program.path);
    program.words = argv_join(
        texts,
        ARGV("-m",
             "functions_framework",
             "--source",
             path_from(texts, program.folder, program.path),
             "--target",
             program.function_or_null),
        signature_or_null == NULL ? ARGV_NONE : ARGV("--signature-type", signature_or_null));
    struct project_program *added = add(project, programs, "python", program);
    const struct source needs = project_source_in(project, added->module, "requirements.txt");
    if (added->build_or_null != NULL && needs.text[0] != '\0' &&
        !source_mentions(&needs, "functions-framework|functions_framework")) {
        added->build_or_null = text_format(texts, "%s functions-framework", added->build_or_null);
    }
}

/* A Cloud Run function needs no decorator; its parameters then tell its kind. Outside main.py, only the
 * first three kinds are sure enough. */
static bool infer_functions(struct project *project,
                            const struct source *source,
                            struct project_program program,
                            struct program_list *programs)
{
    static const struct {
        const char *pattern;
        const char *signature_or_null;
        bool takes_events; /* an HTTP function may serve anything */
    } kinds[] = {
        {"^@functions_framework\\.[a-z.]*cloud_event" SPACE "+((async +)?def +" IDENTIFIER ")",
         NULL,
         true},
        {"^(def +[A-Za-z][A-Za-z0-9_]*) *\\([^,()]+, *(_|_?context|_?ctx)( *[:=][^,()]*)?\\)",
         "event",
         true},
        {"^@functions_framework\\.[a-z.]*http" SPACE "+((async +)?def +" IDENTIFIER ")",
         NULL,
         false},
        {"^(def +[A-Za-z][A-Za-z0-9_]*) *\\( *cloud_?event( *:[^,()]*)?\\)", "cloudevent", true},
        {"^(def +[A-Za-z][A-Za-z0-9_]*) *\\( *request( *:[^,()]*)?\\)", NULL, false},
    };
    const bool is_main = strcmp(path_name(source->path), "main.py") == 0 &&
                         !source_mentions(source, "Flask(|FastAPI(|django|__main__|lambda_handler");
    const size_t count = is_main ? ARRAY_COUNT(kinds)
                         : source_mentions(source, "@functions_framework.|b64decode(") ? 3
                                                                                       : 0;
    for (size_t i = 0; i < count; i++) {
        struct source rest = *source;
        for (const char *found = source_take(&rest, kinds[i].pattern); found != NULL;
             found = source_take(&rest, kinds[i].pattern)) {
            program.function_or_null = strrchr(found, ' ') + 1;
            program.is_declared = kinds[i].pattern[1] == '@';
            program.reader_or_null = kinds[i].takes_events ? program.path : NULL;
            add_function(project, programs, program, kinds[i].signature_or_null);
        }
        if (program.function_or_null != NULL) {
            return true;
        }
    }
    return false;
}

/* The file of "package.module" or "package.module:application". */
static const char *locate_module(struct project *project,
                                 const struct launch *launch,
                                 const char *word,
                                 const char **folder)
{
    struct text_pool *texts = project->texts;
    struct bytes rest = bytes_of_text(strchr(word, '=') != NULL ? strchr(word, '=') + 1 : word);
    const char *name = replaced(texts, words_split(&rest, ':'), '.', '/');
    for (const char *const *ending = ARGV(".py", "/__main__.py", "/__init__.py"); *ending != NULL;
         ending++) {
        const char *end = text_format(texts, "%s%s", name, *ending);
        const char *path = launch_locate(project, launch, end, folder);
        if (path != NULL && strcmp(path + strlen(*folder), end) == 0) {
            return path;
        }
    }
    return NULL;
}

/* [project.scripts] and [tool.poetry.scripts] have lines such as: name = "package.module:main". */
static void
infer_scripts(struct project *project, const char *module, struct program_list *programs)
{
    struct text_pool *texts = project->texts;
    struct source rest = project_source_in(project, module, "pyproject.toml");
    if (source_take(&rest, "^\\[(project|tool\\.poetry)\\.scripts]") == NULL) {
        return;
    }
    for (const char *line = source_take(&rest, "^([^#\n].*)"); line != NULL && line[0] != '[';
         line = source_take(&rest, "^([^#\n].*)")) {
        const struct source entry = {texts, rest.path, line};
        const char *name = source_find(&entry, "^ *" QUOTE "?([A-Za-z0-9_.-]+)");
        const char *target = source_find(&entry, "= *" QUOTE "([A-Za-z0-9_.]+):");
        struct project_program program = {
            .kind = PROGRAM_WORKER, .words = ARGV_NONE, .origin = rest.path, .is_declared = true};
        program.path =
            name == NULL || target == NULL
                ? NULL
                : locate_module(
                      project, &(struct launch){.folders = ARGV(module)}, target, &program.folder);
        program.folder = module;
        if (program.path != NULL) {
            add(project, programs, name, program)->build_or_null = build_of(project, module, true);
        }
    }
}

/* Whether it does something when it is run, beyond defining things and setting up its logs. */
static bool is_script(const struct source *source)
{
    struct source rest = *source;
    const char *call = "";
    do {
        call = source_take(&rest, "^([a-z_][A-Za-z0-9_.]*)\\(.*");
    } while (call != NULL && source_mentions(&(struct source){source->texts, "", call},
                                             "log|load_|sys.path|environ|print|warnings"));
    return call != NULL || source_has(source, "^(if +__name__ *==|while |for .*:|with .*:)") ||
           (source_has(source, "^try:") && source_mentions(source, "KeyboardInterrupt|.result("));
}

static void infer(struct project *project, struct code module, struct program_list *programs)
{
    struct text_pool *texts = project->texts;
    const char *folder = module.files->module;
    infer_scripts(project, folder, programs);
    for (const struct code_file *file = module.files; file < module.files + module.count; file++) {
        const char *path = file->source.path;
        struct project_program program = {.kind = PROGRAM_WORKER, .path = path, .folder = folder};
        if (infer_functions(project, &file->source, program, programs) ||
            file->reader_or_null == NULL ||
            !(is_script(&file->source) || path_ends_in(path, "__main__.py"))) {
            continue;
        }
        const char *root = import_root(project, &file->source);
        program.folder = root != NULL ? root : folder;
        program.words = argv_join(texts,
                                  root != NULL ? ARGV("-m", dotted(texts, root, path))
                                               : ARGV(path + strlen(folder)),
                                  ARGV_NONE);
        program.origin = text_format(texts, "the main program in %s", path);
        (void)add(project, programs, "python", program);
    }
}

/* The value of a flag, or else of a variable. */
static const char *setting_of(const struct launch *launch, const char *flag, const char *variable)
{
    const char *value = variables_value(launch->variables, variable);
    for (const char *const *word = launch->words; *word != NULL; word++) {
        struct bytes rest = bytes_of_text(*word);
        if (words_skip(&rest, flag)) {
            value = words_skip(&rest, "=") ? (const char *)rest.data : word[1];
        }
    }
    return value;
}

static void adopt_server(struct project *project,
                         const struct launch *launch,
                         const char *server,
                         struct project_program *program)
{
    if (strncmp(server, "functions", strlen("functions")) == 0) {
        const char *file = setting_of(launch, "--source", "FUNCTION_SOURCE");
        program->path =
            launch_locate(project, launch, file != NULL ? file : "main.py", &program->folder);
        program->function_or_null = setting_of(launch, "--target", "FUNCTION_TARGET");
        const bool takes_events =
            program->path != NULL &&
            (strstr(project_source(project, program->path).text, "cloud_event") != NULL ||
             setting_of(launch, "--signature-type", "FUNCTION_SIGNATURE_TYPE") != NULL);
        program->reader_or_null = takes_events ? program->path : NULL;
        return;
    }
    const char *application = variables_value(launch->variables, "FLASK_APP");
    const char *const *words =
        argv_join(project->texts, program->words, ARGV(application != NULL ? application : "app"));
    /* A name with a colon is surely the application; another word could be a value of a flag. */
    for (int needs_colon = 1; needs_colon >= 0; needs_colon--) {
        for (const char *const *word = words; *word != NULL && program->path == NULL; word++) {
            if (path_ends_in(*word, ".py") && needs_colon == 0) {
                program->path = launch_locate(project, launch, *word, &program->folder);
            } else if (needs_colon == 0 || strchr(*word, ':') != NULL) {
                program->path = locate_module(project, launch, *word, &program->folder);
            }
        }
    }
}

static bool is_server(const char *name)
{
    return words_contain(SERVERS " functions-framework functions_framework", bytes_of_text(name));
}

static void adopt_interpreter(struct project *project,
                              const struct launch *launch,
                              struct project_program *program)
{
    struct text_pool *texts = project->texts;
    const char **words = text_memory(texts, argv_count(program->words) + 1, sizeof(*words));
    program->words = memcpy(words, program->words, argv_count(program->words) * sizeof(*words));
    while (words[0] != NULL && words[0][0] == '-' && strcmp(words[0], "-m") != 0) {
        words += words_contain("-X -W", bytes_of_text(words[0])) && words[1] != NULL ? 2 : 1;
    }
    if (words[0] != NULL && words[0][0] != '-') {
        program->path = launch_locate(project, launch, words[0], &program->folder);
        words[0] = program->path == NULL ? words[0] : program->path + strlen(program->folder);
        if (program->path != NULL && path_ends_in(program->path, "manage.py") && words[1] != NULL) {
            const char *command =
                launch_locate(project,
                              launch,
                              text_format(texts, "management/commands/%s.py", words[1]),
                              &(const char *){NULL});
            program->path = command != NULL ? command : program->path;
        }
    } else if (argv_count(words) >= 2 && is_server(words[1])) {
        adopt_server(project, launch, words[1], program);
    } else if (argv_count(words) >= 2) {
        program->path = locate_module(project, launch, words[1], &program->folder);
    }
}

static void adopt(struct project *project,
                  const struct launch *launch,
                  const struct project_program *inferred_or_null,
                  struct program_list *programs)
{
    struct text_pool *texts = project->texts;
    const char *tool = path_name(launch->words[0]);
    const bool is_file = path_ends_in(tool, ".py");
    struct project_program program = {.kind = PROGRAM_WORKER,
                                      .words = launch->words + (is_file ? 0 : 1)};
    for (const struct project_program *at = inferred_or_null; at != NULL; at = at->next) {
        if (at->is_declared && strcmp(path_name(at->words[argv_count(at->words) - 1]), tool) == 0) {
            program_list_add(texts, programs, *at)->words =
                argv_join(texts, at->words, program.words);
            return;
        }
    }
    if (is_server(tool)) {
        adopt_server(project, launch, tool, &program);
    } else if (is_file || strncmp(tool, "python", strlen("python")) == 0) {
        tool = "python";
        adopt_interpreter(project, launch, &program);
    }
    if (program.path == NULL) {
        return;
    }
    /* The PYTHONPATH of the image names the folder of its imports. */
    const struct source source = project_source(project, program.path);
    const char *root = import_root(project, &source);
    if (root != NULL && variables_value(launch->variables, "PYTHONPATH") != NULL) {
        const char *path = path_from(texts, program.folder, root);
        program.variables = variables_with(texts, NULL, "PYTHONPATH", path[0] == '\0' ? "." : path);
    }
    (void)add(project, programs, tool, program);
}

static const struct sign signs[] = {
    {".subscribe(", NULL},
    {".psubscribe(", NULL},
    {"KafkaConsumer(", NULL},
    {"Consumer(", "kafka"},
    {".pull(", "ubscri"},
    {".streaming_pull(", NULL},
    {":pull\"", NULL},
    {":pull'", NULL},
    {"X-CloudTasks", NULL},
    {".agent(", NULL},
    {".subscriber(", NULL},
    {".dataframe(", "quix"},
    {"KafkaSource(", NULL},
    {"basic_consume(", NULL},
    {"receive_message(", NULL},
    {"b64decode(", "\"message\"|'message'|message.data"},
    {0},
};

const struct language language_python = {
    .endings = ".py",
    .manifests = MANIFESTS,
    .signs = signs,
    .imports = "import ",
    .arguments = "required=True|add_subparsers|sys.argv[|@click.|typer.|add_argument(",
    .variable = "(environ\\[" QUOTE IDENTIFIER QUOTE
                "]|(getenv|environ\\.get)\\(" QUOTE IDENTIFIER QUOTE "\\))",
    .runs_from_source = true,
    .infer = infer,
    .adopt = adopt,
};
