/* Workers in JavaScript and TypeScript. */
#include "sim/os/files.h"
#include "sim/os/words.h"
#include "sim/project/init/language.h"

#include <string.h>

#define MANIFESTS "package.json"
#define ENDINGS   ".js .mjs .cjs .ts .mts"
#define TOOLS     "node_modules/.bin/"
#define FUNCTIONS "functions-framework"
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
    if (path_ends_in(program.path, ".ts .mts") &&
        (program.is_function || strcmp(program.words[0], "node") == 0)) {
        compile = setting_of(&package, "build") != NULL ? " && npm run build" : " && npx tsc";
    }
    const char *tool = path_is_in(program.words[0], TOOLS) ? path_name(program.words[0]) : "";
    const char *lacking = source_mentions(&package, tool) || tool[0] == '\0' ? ""
                          : program.is_function ? " --no-save @google-cloud/" FUNCTIONS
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
    } kinds[] = {
        {"(cloudEvent(<[^(]*>)?\\(" SPACE "*" QUOTE "[A-Za-z0-9_-]+)", NULL},
        {"^((functions\\.|ff\\.)?http\\(" SPACE "*" QUOTE "[A-Za-z0-9_-]+)", NULL},
        {AN_EXPORT "\\([^,()]+, *(_|_?context|_?ctx|callback|cb)[,:)]", "--signature-type=event"},
        {AN_EXPORT "\\(? *(event|pubSubEvent|pubsubMessage|pubSubMessage|message|data) *(\\)|=>)",
         "--signature-type=event"},
        {AN_EXPORT "\\( *req(uest)?[,:]", NULL},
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
            program.is_function = true;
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

static void infer(struct project *project,
                  const struct source *source,
                  const char *module,
                  struct program_list *programs)
{
    struct text_pool *texts = project->texts;
    const char *main = main_of(project, module);
    const char *main_source = source_of(project, module, main);
    const bool is_main = main_source != NULL && strcmp(main_source, source->path) == 0;
    const char *file = source->path + strlen(module);
    struct project_program program = {.path = source->path, .module = module};
    if ((is_exported(project, source, main_source) &&
         infer_functions(project, source, program, programs)) ||
        path_ends_in(file, ".d.ts") || !is_script(source)) {
        return;
    }
    const bool is_typed = path_ends_in(file, ".ts .mts");
    const struct source package = project_source_in(project, module, "package.json");
    const char *runner = !is_typed                                  ? "node"
                         : source_mentions(&package, "\"ts-node\"") ? TOOLS "ts-node"
                                                                    : TOOLS "tsx";
    program.words = argv_join(texts, ARGV(runner, file), ARGV_NONE);
    program.is_declared = is_main && source_mentions(&package, "\"main\"");
    program.origin = program.is_declared
                         ? package.path
                         : text_format(texts, "the main program in %s", source->path);
    (void)add(project, programs, program);
}

/* The command without what restarts it when files change. NULL if it is none of Node's. */
static const char *const *runner_of(struct text_pool *texts, const char *const *words)
{
    const char *tool = path_name(words[0]);
    if (strcmp(tool, "nest") == 0 && words[1] != NULL && strcmp(words[1], "start") == 0) {
        return argv_join(texts, ARGV("node", "dist/main.js"), ARGV_NONE);
    }
    if (path_ends_in(tool, ENDINGS)) {
        return argv_join(texts, ARGV("node"), words);
    }
    const bool only_watches =
        words_contain("nodemon ts-node-dev tsnd pm2 pm2-runtime forever", bytes_of_text(tool));
    const char *const *kept = argv_join(texts, ARGV_NONE, ARGV_NONE);
    bool is_typed = false;
    for (const char *const *word = words + 1; *word != NULL; word++) {
        const bool is_dropped = only_watches
                                    ? !path_ends_in(*word, ENDINGS) || strchr(*word, '*') != NULL
                                    : words_contain("watch --watch --hot", bytes_of_text(*word)) ||
                                          path_is_in(*word, "--inspect");
        kept = is_dropped ? kept : argv_join(texts, kept, ARGV(*word));
        is_typed |= !is_dropped && path_ends_in(*word, ".ts");
    }
    if (only_watches) {
        tool = is_typed ? "ts-node" : "node";
    }
    if (words_contain("ts-node tsx babel-node " FUNCTIONS, bytes_of_text(tool))) {
        return argv_join(texts, ARGV(text_format(texts, TOOLS "%s", tool)), kept);
    }
    return words_contain("node bun", bytes_of_text(tool)) ? argv_join(texts, ARGV(tool), kept)
                                                          : NULL;
}

/* The index of the word that names the file to run, or else the number of words. */
static size_t file_index(const char *const *words)
{
    size_t index = 1;
    while (words[index] != NULL &&
           (words[index][0] == '-' || strcmp(words[index], "run") == 0 ||
            words_contain("-r --require --import --loader -P --project --env-file --target "
                          "--source --port --signature-type",
                          bytes_of_text(words[index - 1])))) {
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
    program.is_function = strstr(words[0], FUNCTIONS) != NULL;
    const bool names_file = words[index] != NULL && path_join(texts, "", words[index])[0] != '\0';
    const char *file = names_file ? words[index] : main_of(project, program.module);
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
    words[index] = program.is_function ? words[index] : file;
    (void)add(project, programs, program);
}

const struct language language_node = {
    .endings = ENDINGS,
    .manifests = MANIFESTS,
    .reads = ".on('message'|.on(\"message\"|.on(`message`|.consumer(|KafkaConsumer(|ConsumerGroup(|"
             "new Consumer(|eachMessage|eachBatch|@MessagePattern|@EventPattern|Transport.KAFKA|"
             "SubscriberClient|.consume(|ReceiveMessage",
    .may_read = "message.data|'base64'|\"base64\"|.subscribe(",
    .import_or_null = "((from|import|require) *\\(? *" QUOTE "[^\"'`]+)",
    .variables = {"process\\.env\\.(" IDENTIFIER ") *([;,)!}]|$)"},
    .infer = infer,
    .adopt = adopt,
};
