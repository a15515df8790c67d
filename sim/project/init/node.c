/* Workers in JavaScript and TypeScript. */
#include "sim/os/files.h"
#include "sim/os/words.h"
#include "sim/project/init/language.h"

#include <string.h>

#define MANIFESTS "package.json"
#define ENDINGS   ".js .mjs .cjs .ts .mts"
#define TOOLS     "node_modules/.bin/"
#define FUNCTIONS "functions-framework"
#define WATCHERS  "nodemon ts-node-dev tsnd pm2-runtime"
#define QUOTE     "[\"'`]"

static const char *setting_of(const struct source *json, const char *key)
{
    return source_find(json, text_format(json->texts, "^[^/]*\"%s\" *: *\"([^\"]*)\"", key));
}

static bool is_built(struct text_pool *texts, const char *path)
{
    return source_has(&(struct source){texts, "", path}, "^(dist|build|out)/");
}

/* The source of a file of a module. A compiler may have yet to make the file itself. */
static const char *source_of(struct project *project, const char *module, const char *file)
{
    struct text_pool *texts = project->texts;
    const char *whole = path_join(texts, "", file);
    const size_t size =
        path_ends_in(whole, ENDINGS) ? (size_t)(strrchr(whole, '.') - whole) : strlen(whole);
    const char *stem = text_format(texts, "%.*s", (int)size, whole);
    const char *inner = strchr(stem, '/') != NULL ? strchr(stem, '/') + 1 : stem;
    const char *in_src = text_format(texts, "src/%s", inner);

    for (const char *const *name = is_built(texts, stem) ? ARGV(in_src, inner, stem)
                                                         : ARGV(stem, in_src, inner);
         *name != NULL;
         name++) {
        for (const char *const *ending =
                 ARGV(whole + size, ".js", ".ts", ".mjs", ".cjs", ".mts", "/index.js", "/index.ts");
             *ending != NULL;
             ending++) {
            const struct source source =
                project_source_in(project, module, text_format(texts, "%s%s", *name, *ending));
            if (source.text[0] != '\0' && path_ends_in(source.path, ENDINGS)) {
                return source.path;
            }
        }
    }
    return NULL;
}

static const char *main_of(struct project *project, const char *module)
{
    const struct source package = project_source_in(project, module, "package.json");
    const char *main = source_find(&package, "\"main\" *: *\"([^\"]*)\"");
    return main != NULL && source_of(project, module, main) != NULL ? main : "index.js";
}

static struct project_program *
add(struct project *project, struct program_list *programs, struct project_program program)
{
    struct text_pool *texts = project->texts;
    const struct source package = project_source_in(project, program.module, "package.json");
    const char *compile = "";
    const bool is_function = strstr(program.words[0], FUNCTIONS) != NULL;
    if (path_ends_in(program.path, ".ts .mts") &&
        (is_function || strcmp(program.words[0], "node") == 0)) {
        compile = setting_of(&package, "build") != NULL ? " && npm run build" : " && npx tsc";
    }
    const char *tool = path_is_in(program.words[0], TOOLS) ? path_name(program.words[0]) : "";
    const char *lacking = source_mentions(&package, tool) || tool[0] == '\0' ? ""
                          : is_function ? " --no-save @google-cloud/" FUNCTIONS
                                        : text_format(texts, " --no-save %s", tool);
    if (package.text[0] != '\0' && (compile[0] != '\0' || lacking[0] != '\0' ||
                                    !project_has(project, program.module, "node_modules"))) {
        program.build_or_null = text_format(texts, "npm install%s%s", lacking, compile);
    }
    program.kind = PROGRAM_WORKER;
    program.folder = program.module;
    return program_list_add(texts, programs, program);
}

static bool infer_functions(struct project *project,
                            const struct source *source,
                            struct project_program program,
                            struct program_list *programs)
{
#define AN_EXPORT                                                                                  \
    "^((module\\.)?exports\\." IDENTIFIER "|export +(const|function|async function) +" IDENTIFIER  \
    ")[ =]*(async *)?(function *[A-Za-z0-9_]* *)?"
    static const struct {
        const char *pattern;
        const char *flag_or_null;
        bool takes_events; /* an HTTP function may serve anything */
    } kinds[] = {
        {"(cloudEvent(<[^(]*>)?\\(" SPACE "*" QUOTE "[A-Za-z0-9_-]+)", NULL, true},
        {"^((functions\\.|ff\\.)?http\\(" SPACE "*" QUOTE "[A-Za-z0-9_-]+)", NULL, false},
        {AN_EXPORT "\\([^,()]+, *(_|_?context|_?ctx|callback|cb)[,:)]",
         "--signature-type=event",
         true},
        {AN_EXPORT "\\(? *(event|pubSubEvent|pubsubMessage|pubSubMessage|message|data) *(\\)|=>)",
         "--signature-type=event",
         true},
        {AN_EXPORT "\\( *req(uest)?[,:]", NULL, false},
    };
    struct text_pool *texts = project->texts;
    for (size_t i = 0; i < ARRAY_COUNT(kinds) && program.function_or_null == NULL; i++) {
        struct source rest = *source;
        for (const char *found = source_take(&rest, kinds[i].pattern); found != NULL;
             found = source_take(&rest, kinds[i].pattern)) {
            program.function_or_null =
                source_find(&(struct source){texts, "", found}, "([A-Za-z0-9_-]+)$");
            const char *target = text_format(texts, "--target=%s", program.function_or_null);
            program.words =
                argv_join(texts, ARGV(TOOLS FUNCTIONS, target), ARGV(kinds[i].flag_or_null));
            program.is_declared = i < 2; /* it is registered */
            program.reader_or_null = kinds[i].takes_events ? source->path : NULL;
            program.origin = text_format(texts, "the function in %s", source->path);
            (void)add(project, programs, program);
        }
    }
    return program.function_or_null != NULL;
}

/* Whether it calls something when it is run, beyond loading modules and settings. */
static bool is_script(const struct source *source)
{
    struct source rest = *source;
    const char *line = "";
    do {
        line = source_take(&rest, "^((await +|void +|new +)?[A-Za-z_(;][A-Za-z0-9_.]*\\(.*)");
    } while (line != NULL && source_mentions(&(struct source){source->texts, "", line},
                                             "dotenv|Object.define|router.|console."));
    return line != NULL || source_mentions(source, "require.main|import.meta.main");
}

/* Whether it is the package's main file, or that file exports from it. */
static bool
is_exported(struct project *project, const struct source *source, const char *main_or_null)
{
    if (main_or_null == NULL || strcmp(main_or_null, source->path) == 0) {
        return main_or_null != NULL;
    }
    struct source rest = project_source(project, main_or_null);
    const char *folder = path_folder(project->texts, main_or_null);
    const char *file = "";
    bool is = false;
    while (!is && file != NULL && source_mentions(&rest, "export ")) {
        file = source_take(&rest, "^export [^;]* from " QUOTE "([^\"'`]+)");
        const char *path = file == NULL ? NULL : source_of(project, folder, file);
        is = path != NULL && strcmp(path, source->path) == 0;
    }
    return is;
}

static void infer(struct project *project, struct code module, struct program_list *programs)
{
    struct text_pool *texts = project->texts;
    const char *folder = module.files->module;
    const struct source package = project_source_in(project, folder, "package.json");
    const char *main = source_of(project, folder, main_of(project, folder));
    for (const struct code_file *file = module.files; file < module.files + module.count; file++) {
        const char *path = file->source.path;
        struct project_program program = {.path = path, .module = folder};
        if ((is_exported(project, &file->source, main) &&
             infer_functions(project, &file->source, program, programs)) ||
            file->reader_or_null == NULL || !is_script(&file->source)) {
            continue;
        }
        const char *runner = !path_ends_in(path, ".ts .mts")            ? "node"
                             : source_mentions(&package, "\"ts-node\"") ? TOOLS "ts-node"
                                                                        : TOOLS "tsx";
        program.words = argv_join(texts, ARGV(runner, path + strlen(folder)), ARGV_NONE);
        program.origin = text_format(texts, "the main program in %s", path);
        (void)add(project, programs, program);
    }
}

/* The command with the path of its tool. NULL if it is none of Node's. */
static const char *const *runner_of(struct text_pool *texts, const char *const *words)
{
    const char *tool = path_name(words[0]);
    if (path_ends_in(tool, ENDINGS)) {
        return argv_join(texts, ARGV("node"), words);
    }
    if (words_contain("ts-node tsx babel-node nest " FUNCTIONS " " WATCHERS, bytes_of_text(tool))) {
        return argv_join(texts, ARGV(text_format(texts, TOOLS "%s", tool)), words + 1);
    }
    return words_contain("node bun", bytes_of_text(tool)) ? argv_join(texts, ARGV(tool), words + 1)
                                                          : NULL;
}

/* The index of the word that names the file to run, or else the number of words. */
static size_t file_index(const char *const *words)
{
    size_t index = 1;
    while (words[index] != NULL &&
           (words[index][0] == '-' ||
            words_contain("run start watch", bytes_of_text(words[index])) ||
            ((!path_ends_in(words[index], ENDINGS) || words[index + 1] != NULL) &&
             words_contain("-r --require --import --loader -P --project --env-file --target "
                           "--source --port --signature-type --watch -w --exec -e --ext",
                           bytes_of_text(words[index - 1]))))) {
        index++;
    }
    return index;
}

static void adopt(struct project *project,
                  const struct launch *launch,
                  const struct project_program *inferred_or_null,
                  struct program_list *programs)
{
    (void)inferred_or_null;
    struct text_pool *texts = project->texts;
    const char *const *runner = runner_of(texts, launch->words);
    struct project_program program = {0};
    if (runner == NULL || launch_locate(project, launch, "package.json", &program.module) == NULL) {
        return;
    }
    const size_t index = file_index(runner);
    const char **words = text_memory(texts, argv_count(runner) + 2, sizeof(*words));
    program.words = memcpy(words, runner, argv_count(runner) * sizeof(*words));
    const bool names_file = words[index] != NULL && path_join(texts, "", words[index])[0] != '\0';
    const char *file = names_file                        ? words[index]
                       : path_ends_in(words[0], "/nest") ? "src/main.ts"
                                                         : main_of(project, program.module);
    if (names_file && is_built(texts, launch->entered)) {
        file = path_join(texts, launch->entered, file);
    }
    /* A path in an image begins with a folder that the project lacks, such as /usr/src/app. */
    const char *built = strstr(file, "/dist/");
    file = file[0] == '/' && built != NULL ? built + 1 : file;
    while (file[0] == '/' && !project_has(project, program.module, file + 1) &&
           strchr(file + 1, '/') != NULL) {
        file = strchr(file + 1, '/');
    }
    file += file[0] == '/' ? 1 : 0;
    program.path = source_of(project, program.module, file);
    if (program.path == NULL) {
        return;
    }
    /* An image may hold the compiler's output at its root. */
    const struct source settings = project_source_in(project, program.module, "tsconfig.json");
    const char *output = setting_of(&settings, "outDir");
    if (output != NULL && strchr(path_join(texts, "", file), '/') == NULL &&
        path_ends_in(program.path, ".ts") && !path_ends_in(file, ".ts") &&
        strcmp(words[0], "node") == 0) {
        file = path_join(texts, text_format(texts, "%s/", output), file);
    }
    words[index] = names_file ? file : words[index];
    const struct source source = project_source(project, program.path);
    if (strstr(words[0], FUNCTIONS) != NULL && (source_mentions(&source, "cloudEvent") ||
                                                strstr(argv_line(texts, words), "event") != NULL)) {
        program.reader_or_null = program.path;
    }
    if (words_contain(WATCHERS, bytes_of_text(path_name(words[0]))) ||
        strstr(argv_line(texts, words), "watch") != NULL) {
        program_note(texts,
                     &program,
                     "That tool outlives a crash of the program. If production runs node itself, "
                     "do so here.");
    }
    (void)add(project, programs, program);
}

static const struct sign signs[] = {
    {".on('message'", "ubscri|afka"},
    {".on(\"message\"", "ubscri|afka"},
    {".on(`message`", "ubscri|afka"},
    {"KafkaConsumer(", NULL},
    {"ConsumerGroup(", NULL},
    {"Consumer(", "afka"},
    {"eachMessage", NULL},
    {"eachBatch", NULL},
    {"onsumer.run(", NULL},
    {"onsumer.subscribe(", NULL},
    {"@MessagePattern", NULL},
    {"@EventPattern", NULL},
    {".pull(", "SubscriberClient"},
    {".consume(", NULL},
    {"ReceiveMessage", NULL},
    {"base64", "message.data|Message.data|message?.data"},
    {0},
};

const struct language language_node = {
    .endings = ENDINGS,
    .manifests = MANIFESTS,
    .signs = signs,
    .imports = "from |import|require",
    .arguments = "process.argv|commander|yargs",
    .variable = "process\\.env\\.(" IDENTIFIER ") *([;,)!}]|$)",
    .runs_from_source = true,
    .infer = infer,
    .adopt = adopt,
};
