/* Workers in Go. Each is built once, because `go run` would compile at every start. */
#include "sim/os/words.h"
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

static void infer_file(struct project *project,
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
        program.is_declared = true;
        /* An HTTP function may serve anything. */
        program.reader_or_null = registered[0] == 'C' ? source->path : NULL;
        add_function(project, programs, true, program);
    } else if (source_mentions(source, "func main(") && source_has(source, "^package main")) {
        program.origin = text_format(texts, "the main package in %s", source->path);
        if (!source_mentions(source, "funcframework.Start") ||
            source_mentions(source, "funcframework.Register")) {
            (void)add(project, programs, package, program);
        }
    } else if (strcmp(package, module) == 0 && source_mentions(source, "Message) error") &&
               !source_has(source, "^package main")) {
        program.function_or_null = source_find(source,
                                               "^func ([A-Z][A-Za-z0-9_]*)\\([a-z_]+ "
                                               "context\\.Context, [a-z]+ \\*?[A-Za-z.]*Message\\) "
                                               "error");
        if (program.function_or_null != NULL) {
            program.reader_or_null = source->path;
            add_function(project, programs, false, program);
        }
    }
}

static void infer(struct project *project, struct code module, struct program_list *programs)
{
    for (size_t i = 0; i < module.count; i++) {
        infer_file(project, &module.files[i].source, module.files[i].module, programs);
    }
}

/* A `go build`, `go install` or `go run`. */
struct go_build {
    const char *const *before; /* variables */
    const char *const *flags;  /* without -o */
    const char *output;
    const char *package; /* a folder */
    const char *const *arguments;
};

static bool parse_build(struct text_pool *texts, const char *const *words, struct go_build *build)
{
    *build = (struct go_build){argv_join(texts, ARGV_NONE, ARGV_NONE),
                               argv_join(texts, ARGV_NONE, ARGV_NONE),
                               "",
                               "./",
                               NULL};
    for (; words[0] != NULL && strcmp(words[0], "go") != 0; words++) {
        /* The check runs on this machine, whatever the image is for. */
        if (path_is_in(words[0], "CGO_ENABLED=") || path_is_in(words[0], "GOEXPERIMENT=")) {
            build->before = argv_join(texts, build->before, ARGV(words[0]));
        }
    }
    if (argv_count(words) < 2 || !words_contain("build install run", bytes_of_text(words[1]))) {
        return false;
    }
    for (words += 2; words[0] != NULL && words[0][0] == '-'; words++) {
        const char *name = words[0] + strspn(words[0], "-");
        const bool has_value =
            words[1] != NULL &&
            words_contain("o tags ldflags gcflags asmflags mod installsuffix buildmode p pgo",
                          bytes_of_text(name));
        if (has_value && strcmp(name, "o") == 0) {
            build->output = path_name(words[1]);
        } else if (!path_is_in(name, "o=")) {
            build->flags =
                argv_join(texts, build->flags, ARGV(words[0], has_value ? words[1] : NULL));
        }
        words += has_value ? 1 : 0;
    }
    if (words[0] != NULL) {
        build->package = path_ends_in(words[0], ".go") ? path_folder(texts, words[0])
                                                       : text_format(texts, "%s/", words[0]);
        for (words++; words[0] != NULL && path_ends_in(words[0], ".go"); words++) {
        }
    }
    build->arguments = words;
    return true;
}

/* The build of a launch's binary: the one with that output, or else its image's only one. */
static bool find_build(struct text_pool *texts, const struct launch *launch, struct go_build *build)
{
    if (parse_build(texts, launch->words, build)) {
        return true;
    }
    struct shell builds = {.texts = texts, .text = launch->builds};
    size_t count = 0;
    for (const char *const *words = shell_next(&builds); words != NULL;
         words = shell_next(&builds)) {
        struct go_build found;
        if (parse_build(texts, words, &found) && strchr(found.package, '@') == NULL) {
            *build = found;
            build->arguments = launch->words + 1;
            if (strcmp(found.output, path_name(launch->words[0])) == 0) {
                return true;
            }
            count++;
        }
    }
    return count == 1 && launch->whole_or_null == NULL &&
           !words_contain("air make reflex CompileDaemon dlv", bytes_of_text(launch->words[0]));
}

/* The main package that a launch means: by its build, by its binary's name, or as the only one that its image can have. */
static const struct project_program *meant(struct text_pool *texts,
                                           const struct launch *launch,
                                           const struct project_program *inferred_or_null,
                                           const struct go_build *build_or_null)
{
    for (const char *const *folder = launch->folders; *folder != NULL; folder++) {
        const struct project_program *only = NULL;
        size_t count = 0;
        for (const struct project_program *at = inferred_or_null; at != NULL; at = at->next) {
            const char *own = path_folder(texts, at->path);
            if (!path_is_in(own, *folder)) {
                continue;
            }
            if (build_or_null != NULL
                    ? strcmp(own, path_join(texts, *folder, build_or_null->package)) == 0
                    : strcmp(path_stem(texts, own), path_name(launch->words[0])) == 0) {
                return at;
            }
            only = at;
            count++;
        }
        if (count == 1 && (build_or_null != NULL || strstr(launch->builds, "make") != NULL)) {
            return only;
        }
    }
    return NULL;
}

static void adopt(struct project *project,
                  const struct launch *launch,
                  const struct project_program *inferred_or_null,
                  struct program_list *programs)
{
    struct text_pool *texts = project->texts;
    struct go_build build;
    const bool has_build = find_build(texts, launch, &build);
    const struct project_program *found =
        meant(texts, launch, inferred_or_null, has_build ? &build : NULL);
    if (found == NULL) {
        return;
    }
    struct project_program *program = program_list_add(texts, programs, *found);
    program->words =
        argv_join(texts, found->words, has_build ? build.arguments : launch->words + 1);
    const struct source makefile = project_source_in(project, found->module, "Makefile");
    if (has_build && found->new_path_or_null == NULL) {
        const char *package =
            text_format(texts, "./%s", path_folder(texts, found->path) + strlen(found->module));
        const char *const *words =
            argv_join(texts, argv_join(texts, build.before, ARGV("go", "build")), build.flags);
        program->build_or_null =
            argv_line(texts, argv_join(texts, words, ARGV("-o", found->words[0], package)));
    } else if (source_mentions(&makefile, "-tags|-X ")) {
        program->doubt_or_null =
            text_format(texts, "%s builds it with flags that were not understood", makefile.path);
    }
}

static const struct sign signs[] = {
    {".Receive(", "pubsub|ubscription"},
    {"NewConsumer(", "afka|sarama"},
    {"NewConsumerGroup", NULL},
    {"kafka.NewReader(", NULL},
    {"ConsumeClaim(", NULL},
    {"ConsumePartition(", NULL},
    {"PollFetches(", NULL},
    {"PollRecords(", NULL},
    {"FetchMessage(", NULL},
    {"ReadMessage(", "afka"},
    {".Subscribe(", NULL},
    {".PSubscribe(", NULL},
    {"SubscribeTopics(", NULL},
    {".Consume(", NULL},
    {"ReceiveMessage(", NULL},
    {".Pull(", "pubsub"},
    {"json:\"message", "json:\"subscription"},
    {0},
};

const struct language language_go = {
    .endings = ".go",
    .manifests = MANIFESTS,
    .signs = signs,
    .imports = "/",
    .arguments = "cobra|urfave/cli|kingpin|os.Args[|.Execute()",
    .variable = "Getenv\\(\"(" IDENTIFIER ")\"\\)",
    .infer = infer,
    .adopt = adopt,
};
