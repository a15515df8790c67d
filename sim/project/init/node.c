/* Workers in JavaScript and TypeScript. */
#include "sim/os/words.h"
#include "sim/project/init/language.h"

#include <string.h>

#define MANIFESTS "package.json"
#define ENDINGS   ".js .mjs .cjs .ts .mts"
#define TOOLS     "node_modules/.bin/"
#define FUNCTIONS "functions-framework"
#define QUOTE     "[\"'`]"
#define STATEMENT "^((await +|void +|new +)?[A-Za-z_(;][A-Za-z0-9_.]*\\(.*|if *\\(.*\\.main)"
#define REGISTRATION                                                                               \
    "((cloudEvent(<[^(]*>)?|^(functions\\.|ff\\.)?http)\\(" SPACE "*" QUOTE "[A-Za-z0-9_-]+)"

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

    for (const char *const *name = text_has(texts, stem, "^(dist|build|out)/")
                                       ? ARGV(in_src, inner, stem)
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

static void
add(struct project *project, struct program_list *programs, struct project_program program)
{
    struct text_pool *texts = project->texts;
    const struct source package = project_source_in(project, program.module, "package.json");
    const char *compile = "";
    const bool is_function = strstr(program.words[0], FUNCTIONS) != NULL;
    if (path_ends_in(program.path, ".ts .mts") &&
        (is_function || strcmp(program.words[0], "node") == 0)) {
        compile = source_mentions(&package, "\"build\":") ? " && npm run build" : " && npx tsc";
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
    (void)program_list_add(texts, programs, program);
}

/* The functions that a file registers. An HTTP function may serve anything. */
static bool infer_functions(struct project *project,
                            struct source rest,
                            struct project_program program,
                            struct program_list *programs)
{
    struct text_pool *texts = project->texts;
    struct source call = {texts, "", source_mentions(&rest, "cloudEvent|http(") ? "" : NULL};
    while (call.text != NULL && (call.text = source_take(&rest, REGISTRATION)) != NULL) {
        program.function_or_null = source_find(&call, "([A-Za-z0-9_-]+)$");
        program.words =
            ARGV(TOOLS FUNCTIONS, text_format(texts, "--target=%s", program.function_or_null));
        program.is_declared = true;
        program.reader_or_null = path_is_in(call.text, "cloudEvent") ? rest.path : NULL;
        program.origin = text_format(texts, "the function in %s", rest.path);
        add(project, programs, program);
    }
    return program.function_or_null != NULL;
}

static void infer(struct project *project, struct code module, struct program_list *programs)
{
    struct text_pool *texts = project->texts;
    const char *folder = module.files->module;
    const char *main = source_of(project, folder, main_of(project, folder));
    for (const struct code_file *file = module.files; file < module.files + module.count; file++) {
        const char *path = file->source.path;
        struct project_program program = {.path = path, .module = folder};
        const bool is_main = main != NULL && strcmp(main, path) == 0;
        /* How TypeScript is compiled or run cannot be guessed. */
        if (!(is_main && infer_functions(project, file->source, program, programs)) &&
            !path_ends_in(path, ".ts .mts") && code_is_main(file, STATEMENT)) {
            program.words = ARGV("node", path + strlen(folder));
            program.origin = text_format(texts, "the main program in %s", path);
            add(project, programs, program);
        }
    }
}

/* The command with the path of its tool. NULL if it is none of Node's, or one such as nodemon, which outlives a crash
 * of the program. */
static const char *const *runner_of(struct text_pool *texts, const char *const *words)
{
    const char *tool = path_name(words[0]);
    if (path_ends_in(tool, ENDINGS)) {
        return argv_join(texts, ARGV("node"), words);
    }
    if (words_contain("ts-node tsx babel-node nest " FUNCTIONS, bytes_of_text(tool))) {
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
           (words[index][0] == '-' || words_contain("run start", bytes_of_text(words[index])) ||
            ((!path_ends_in(words[index], ENDINGS) || words[index + 1] != NULL) &&
             words_contain("-r --require --import --loader -P --project --env-file --target "
                           "--source --port --signature-type",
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
    if (runner == NULL || strstr(argv_line(texts, runner), "watch") != NULL ||
        launch_locate(project, launch, "package.json", &program.module) == NULL) {
        return;
    }
    const size_t index = file_index(runner);
    const char **words = argv_copy(texts, runner);
    program.words = words;
    const bool names_file = words[index] != NULL && path_join(texts, "", words[index])[0] != '\0';
    const char *file = names_file                        ? words[index]
                       : path_ends_in(words[0], "/nest") ? "src/main.ts"
                                                         : main_of(project, program.module);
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
    const char *output = source_find(&settings, "^[^/]*\"outDir\" *: *\"([^\"]*)");
    if (output != NULL && strchr(path_join(texts, "", file), '/') == NULL &&
        path_ends_in(program.path, ".ts") && !path_ends_in(file, ".ts") &&
        strcmp(words[0], "node") == 0) {
        file = path_join(texts, text_format(texts, "%s/", output), file);
    }
    words[index] = names_file ? file : words[index];
    add(project, programs, program);
}

static const struct sign signs[] = {
    {("cloudEvent(|cloudEvent<|KafkaConsumer(|ConsumerGroup(|eachMessage|eachBatch|onsumer.run(|"
      "onsumer.subscribe(|"
      "@MessagePattern|@EventPattern|.consume(|ReceiveMessage"),
     NULL},
    {".on('message'|.on(\"message\"|.on(`message`", "ubscri|afka"},
    {"Consumer(", "afka"},
    {".pull(", "SubscriberClient"},
    {"base64", "event.data|message.data|Message.data|message?.data"},
    {0},
};

const struct language language_node = {
    .endings = ENDINGS,
    .manifests = MANIFESTS,
    .signs = signs,
    .imports = "from |import|require",
    .arguments = "process.argv|commander|yargs",
    .runs_from_source = true,
    .infer = infer,
    .adopt = adopt,
};
