/* Workers in Go. Each is built once, because `go run` would compile at every start. */
#include "sim/os/files.h"
#include "sim/project/init/language.h"
#include "sim/project/init/shell.h"

#include <string.h>

#define MANIFESTS     "go.mod"
#define FRAMEWORK     "github.com/GoogleCloudPlatform/functions-framework-go/funcframework"
#define FUNCTION_MAIN "cmd/local-function/"

/* Google's buildpack writes such a program when it deploys a function. */
#define FUNCTION_MAIN_TEXT                                                                         \
    "// This program serves the function outside Google Cloud. sinkproof init wrote it.\n"         \
    "package main\n\nimport (\n%s\t\"log\"\n\t\"os\"\n\n\t\"" FRAMEWORK "\"\n\n\t%s \"%s\"\n)\n\n" \
    "func main() {\n%s\tlog.Fatal(funcframework.Start(os.Getenv(\"PORT\")))\n}\n"
#define REGISTRATION                                                                               \
    "\terr := funcframework.RegisterEventFunctionContext(context.Background(), \"/\", "            \
    "function.%s)\n\tif err != nil {\n\t\tlog.Fatal(err)\n\t}\n"

static struct project_program *add(struct project *project,
                                   struct program_list *programs,
                                   const char *package,
                                   struct project_program program)
{
    struct text_pool *texts = project->texts;
    const char *inner = package + strlen(program.module);
    const char *stem = path_stem(texts, inner);
    const char *binary =
        text_format(texts, "bin/%s", stem[0] == '\0' || strcmp(stem, "cmd") == 0 ? "worker" : stem);
    program.kind = PROGRAM_WORKER;
    program.folder = program.module;
    program.words = argv_join(texts, ARGV(binary), ARGV_NONE);
    program.build_or_null =
        argv_line(texts, ARGV("go", "build", "-o", binary, text_format(texts, "./%s", inner)));
    return program_list_add(texts, programs, program);
}

/* The folder of the module's own program that serves its functions, or NULL. */
static const char *server_of(struct project *project, const char *module)
{
    for (const char *const *path = project->paths; *path != NULL; path++) {
        if (path_is_in(*path, module) && path_ends_in(*path, ".go") &&
            strstr(project_source(project, *path).text, "funcframework.Start") != NULL) {
            return path_folder(project->texts, *path);
        }
    }
    return NULL;
}

static void add_function(struct project *project,
                         struct program_list *programs,
                         bool registers_itself,
                         struct project_program program)
{
    struct text_pool *texts = project->texts;
    const char *server = server_of(project, program.module);
    const struct source manifest = project_source_in(project, program.module, "go.mod");
    const char *name = source_find(&manifest, "^module +\"?([^ \"\n]+)");
    if (name == NULL) {
        return;
    }
    program.is_function = true;
    program.origin = text_format(texts, "the function in %s", program.path);
    program.variables = variables_with(texts, NULL, "FUNCTION_TARGET", program.function_or_null);
    if (server != NULL) {
        (void)add(project, programs, server, program);
        return;
    }
    const char *package = path_folder(texts, program.path) + strlen(program.module);
    program.new_path_or_null = path_join(texts, program.module, FUNCTION_MAIN "main.go");
    program.new_text = text_format(
        texts,
        FUNCTION_MAIN_TEXT,
        registers_itself ? "" : "\t\"context\"\n",
        registers_itself ? "_" : "function",
        path_join(texts, text_format(texts, "%s/", name), text_format(texts, "%s.", package)),
        registers_itself ? "" : text_format(texts, REGISTRATION, program.function_or_null));
    struct project_program *added =
        add(project, programs, path_folder(texts, program.new_path_or_null), program);
    added->build_or_null = text_format(texts, "go mod tidy && %s", added->build_or_null);
}

static void infer(struct project *project,
                  const struct source *source,
                  const char *module,
                  struct program_list *programs)
{
    struct text_pool *texts = project->texts;
    const char *package = path_folder(texts, source->path);
    struct project_program program = {.path = source->path, .module = module};
    const char *registered =
        source_mentions(source, "functions.")
            ? source_find(source, "functions\\.(CloudEvent\\(\"[^\"]+|HTTP\\(\"[^\"]+)")
            : NULL;
    if (registered != NULL) {
        program.function_or_null = strchr(registered, '"') + 1;
        add_function(project, programs, true, program);
    } else if (source_mentions(source, "func main(") && source_has(source, "^package main")) {
        program.origin = text_format(texts, "the main package in %s", source->path);
        if (!source_mentions(source, "funcframework.Start") ||
            source_mentions(source, "funcframework.Register")) {
            (void)add(project, programs, package, program);
        }
    } else if (strcmp(package, module) == 0 && !source_has(source, "^package main")) {
        program.function_or_null = source_find(source,
                                               "^func ([A-Z][A-Za-z0-9_]*)\\([a-z_]+ "
                                               "context\\.Context, [a-z]+ \\*?[A-Za-z.]*Message\\) "
                                               "error");
        if (program.function_or_null != NULL) {
            add_function(project, programs, false, program);
        }
    }
}

/* The package that a `go build` or `go run` names, if it is a `go run` or makes this binary; else NULL. */
static const char *package_of(const char *const *words, const char *binary)
{
    while (words[0] != NULL && strcmp(words[0], "go") != 0) {
        words++;
    }
    if (words[0] == NULL || words[1] == NULL) {
        return NULL;
    }
    bool fits = strcmp(words[1], "run") == 0;
    const char *package = NULL;
    for (words += 2; words[0] != NULL; words++) {
        if (strcmp(words[-1], "-o") == 0) {
            fits = strcmp(path_name(words[0]), binary) == 0;
        } else if (package == NULL && words[0][0] != '-' &&
                   (words[0][0] == '.' || strchr(words[0], '/') != NULL ||
                    path_ends_in(words[0], ".go"))) {
            package = words[0];
        }
    }
    return !fits ? NULL : package != NULL ? package : ".";
}

static void adopt(struct project *project,
                  const struct launch *launch,
                  const struct project_program *inferred_or_null,
                  struct program_list *programs)
{
    struct text_pool *texts = project->texts;
    const char *binary = path_name(launch->words[0]);
    const char *package = package_of(launch->words, "");
    const char *const *arguments = launch->words + 1;
    for (const char *const *word = arguments; package != NULL && *word != NULL; word++) {
        arguments = *word == package ? word + 1 : arguments;
    }
    struct shell builds = {.texts = texts, .text = launch->builds};
    for (const char *const *words = shell_next(&builds); words != NULL && package == NULL;
         words = shell_next(&builds)) {
        package = package_of(words, binary);
    }
    if (package != NULL) {
        package = path_ends_in(package, ".go") ? path_folder(texts, package)
                                               : text_format(texts, "%s/", package);
    }
    for (const char *const *folder = launch->folders; *folder != NULL; folder++) {
        for (const struct project_program *at = inferred_or_null; at != NULL; at = at->next) {
            const char *own = path_folder(texts, at->path);
            if (package != NULL
                    ? strcmp(own, path_join(texts, *folder, package)) == 0
                    : path_is_in(own, *folder) && strcmp(path_stem(texts, own), binary) == 0) {
                program_list_add(texts, programs, *at)->words =
                    argv_join(texts, at->words, arguments);
                return;
            }
        }
    }
}

const struct language language_go = {
    .endings = ".go",
    .manifests = MANIFESTS,
    .reads = ".Receive(|NewConsumer|NewReader(kafka.|kafka.NewReader(|ConsumeClaim(|"
             "ConsumePartition(|PollFetches(|PollRecords(|FetchMessage(|.Subscribe(|.PSubscribe(|"
             "SubscribeTopics(|.Consume(|ReceiveMessage(|NewSubscriberClient(",
    .may_read = "json:\"message|ReadMessage(",
    .import_or_null = "^((import +)?[ \t]*[A-Za-z0-9_.]* *\"[^\"]*/[^\"]*)\"",
    .variables = {"Getenv\\(\"(" IDENTIFIER ")\"\\)"},
    .infer = infer,
    .adopt = adopt,
};
