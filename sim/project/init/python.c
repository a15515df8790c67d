/* Workers in Python. */
#include "sim/os/words.h"
#include "sim/project/init/language.h"

#include <string.h>

#define MANIFESTS "requirements.txt pyproject.toml setup.py Pipfile"
#define SERVERS                                                                                    \
    "gunicorn uvicorn hypercorn waitress-serve flask fastapi faust faststream celery daphne"
#define IMPORT "^((from|import) +" IDENTIFIER ")"
#define QUOTE  "[\"']"
#define STATEMENT                                                                                  \
    "^([a-z_][A-Za-z0-9_.]*\\(|if +__name__|while |for .*:|with .*:|.*KeyboardInterrupt)"
#define DECORATED                                                                                  \
    "^(@functions_framework\\.[a-z.]*(cloud_event|http)" SPACE "+(async +)?def +" IDENTIFIER ")"
#define BACKGROUND                                                                                 \
    "^(def +[A-Za-z][A-Za-z0-9_]*) *\\([^,()]+, *(_|_?context|_?ctx)( *[:=][^,()]*)?\\)"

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
        return argv_copy(texts, ARGV(path_from(texts, program->folder, path)));
    }
    return project_has(project, program->module, "poetry.lock")
               ? argv_copy(texts, ARGV("poetry", "run", name))
               : argv_copy(texts, ARGV(strcmp(name, "python") == 0 ? "python3" : name));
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

/* A function of the first generation has no decorator, so it is only a guess. */
static bool infer_functions(struct project *project,
                            const struct source *source,
                            struct project_program program,
                            struct program_list *programs)
{
    struct text_pool *texts = project->texts;
    program.is_declared = source_mentions(source, "@functions_framework.");
    const bool is_plain_main = strcmp(path_name(source->path), "main.py") == 0 &&
                               !source_mentions(source, "Flask(|FastAPI(|django|__main__");
    if (source_mentions(source, "lambda_handler") ||
        !(program.is_declared || is_plain_main || source_mentions(source, "b64decode("))) {
        return false;
    }
    struct source rest = *source;
    for (const char *found = NULL;
         (found = source_take(&rest, program.is_declared ? DECORATED : BACKGROUND)) != NULL;) {
        const char *file = path_from(texts, program.folder, program.path);
        const char *name = strrchr(found, ' ') + 1;
        program.function_or_null = name;
        program.origin = text_format(texts, "the function in %s", program.path);
        /* An HTTP function may serve anything. */
        program.reader_or_null = strstr(found, ".http") == NULL ? program.path : NULL;
        const char *const *words =
            ARGV("-m", "functions_framework", "--source", file, "--target", name);
        program.words = argv_join(
            texts, words, program.is_declared ? ARGV_NONE : ARGV("--signature-type", "event"));
        struct project_program *added = add(project, programs, "python", program);
        program_note(texts, added, "Its Python needs the package functions-framework.");
    }
    return program.function_or_null != NULL;
}

/* The file of "package.module" or "package.module:application". */
static const char *locate_module(struct project *project,
                                 const struct launch *launch,
                                 const char *word,
                                 const char **folder)
{
    struct text_pool *texts = project->texts;
    struct bytes rest = bytes_of_text(strchr(word, '=') != NULL ? strchr(word, '=') + 1 : word);
    char *name = text_copy(texts, words_split(&rest, ':'));
    for (char *dot = strchr(name, '.'); dot != NULL; dot = strchr(dot, '.')) {
        *dot = '/';
    }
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

/* Whether a file imports from a folder above its own, which Python does not search when it is given the file. */
static bool imports_from_above(struct project *project, struct source rest)
{
    const char *own = path_folder(rest.texts, rest.path);
    bool does = source_has(&rest, "^from +\\.");
    for (const char *found = NULL;
         !does && own[0] != '\0' && (found = source_take(&rest, IMPORT)) != NULL;) {
        const char *top = strrchr(found, ' ') + 1;
        const char *files = text_format(rest.texts, "%s/ %s.py", top, top);
        const char *folder = project_module(project, own, files);
        does = strcmp(folder, own) != 0 && project_has(project, folder, files);
    }
    return does;
}

static void infer(struct project *project, struct code module, struct program_list *programs)
{
    const char *folder = module.files->module;
    infer_scripts(project, folder, programs);
    for (const struct code_file *file = module.files; file < module.files + module.count; file++) {
        const char *path = file->source.path;
        struct project_program program = {.kind = PROGRAM_WORKER, .path = path, .folder = folder};
        if (!infer_functions(project, &file->source, program, programs) &&
            code_is_main(file, STATEMENT)) {
            program.words = ARGV(path + strlen(folder));
            program.origin = text_format(project->texts, "the main program in %s", path);
            program.doubt_or_null =
                imports_from_above(project, file->source) ? "it may have to run as a module" : NULL;
            (void)add(project, programs, "python", program);
        }
    }
}

/* Finds the file of the application that a server is given, or else takes by default. */
static void adopt_server(struct project *project,
                         const struct launch *launch,
                         const char *server,
                         struct project_program *program)
{
    const bool is_function = path_is_in(server, "functions");
    const char *usual =
        variables_value(launch->variables, is_function ? "FUNCTION_SOURCE" : "FLASK_APP");
    usual = usual != NULL ? usual : is_function ? "main" : "app";
    const char *const *words = argv_join(project->texts, program->words, ARGV(usual));
    /* A name with a colon is surely the application; another word could be a value of a flag. */
    for (int needs_colon = 1; needs_colon >= 0; needs_colon--) {
        for (const char *const *word = words; *word != NULL && program->path == NULL; word++) {
            if (path_ends_in(*word, ".py") && needs_colon == 0) {
                const char *file = strchr(*word, '=') != NULL ? strchr(*word, '=') + 1 : *word;
                program->path = launch_locate(project, launch, file, &program->folder);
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
    const char **words = argv_copy(project->texts, program->words);
    program->words = words;
    while (words[0] != NULL && words[0][0] == '-' && strcmp(words[0], "-m") != 0) {
        words += words_contain("-X -W", bytes_of_text(words[0])) && words[1] != NULL ? 2 : 1;
    }
    if (words[0] != NULL && words[0][0] != '-') {
        program->path = launch_locate(project, launch, words[0], &program->folder);
        words[0] = program->path == NULL ? words[0] : program->path + strlen(program->folder);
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
    /* The PYTHONPATH of the image names its working folder, or one in it such as src. */
    const char *imports = variables_value(launch->variables, "PYTHONPATH");
    if (imports != NULL) {
        const char *inner = path_stem(texts, imports);
        const bool is_inner = inner[0] != '\0' && project_has(project, program.folder, inner);
        const char *path = is_inner ? text_format(texts, ".:%s", inner) : ".";
        program.variables = variables_with(texts, NULL, "PYTHONPATH", path);
    }
    (void)add(project, programs, tool, program);
}

static const struct sign signs[] = {
    {(".subscribe(|.psubscribe(|KafkaConsumer(|.streaming_pull(|:pull\"|:pull'|X-CloudTasks|"
      ".agent(|.subscriber(|KafkaSource(|basic_consume(|receive_message("),
     NULL},
    {"Consumer(", "kafka"},
    {".pull(", "ubscri"},
    {".dataframe(", "quix"},
    {"b64decode(", "cloud_event|event[|\"message\"|'message'|message.data"},
    {0},
};

const struct language language_python = {
    .endings = ".py",
    .manifests = MANIFESTS,
    .signs = signs,
    .imports = "import ",
    .arguments = "required=True|add_subparsers|sys.argv[|@click.|typer.|add_argument(",
    .runs_from_source = true,
    .infer = infer,
    .adopt = adopt,
};
