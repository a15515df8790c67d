/* Workers in Go. Each is built once, because `go run` would compile at every start. */
#include "sim/os/words.h"
#include "sim/project/init/language.h"
#include "sim/project/init/shell.h"

#include <string.h>

#define MANIFESTS "go.mod"

/* A function is no program: its project may have a main package that serves it. */
static void infer(struct project *project, struct code module, struct program_list *programs)
{
    struct text_pool *texts = project->texts;
    for (const struct code_file *file = module.files; file < module.files + module.count; file++) {
        const struct source *source = &file->source;
        if (!source_mentions(source, "func main(") || !source_has(source, "^package main")) {
            continue;
        }
        const char *package = path_folder(texts, source->path) + strlen(file->module);
        const char *stem = path_stem(texts, package);
        const char *binary = text_format(
            texts, "bin/%s", stem[0] == '\0' || strcmp(stem, "cmd") == 0 ? "worker" : stem);
        const char *target = text_format(texts, "./%s", package);
        const struct project_program program = {
            .kind = PROGRAM_WORKER,
            .path = source->path,
            .module = file->module,
            .words = ARGV(binary),
            .folder = file->module,
            .origin = text_format(texts, "the main package in %s", source->path),
            .build_or_null = argv_line(texts, ARGV("go", "build", "-o", binary, target)),
        };
        (void)program_list_add(texts, programs, program);
    }
}

/* A `go build`, `go install` or `go run`. */
struct go_build {
    const char *const *words; /* its variables, "go build" and its flags without -o */
    const char *output;
    const char *package; /* a folder */
    const char *const *arguments;
};

static bool parse_build(struct text_pool *texts, const char *const *words, struct go_build *build)
{
    *build = (struct go_build){argv_copy(texts, ARGV_NONE), "", "./", NULL};
    for (; words[0] != NULL && strcmp(words[0], "go") != 0; words++) {
        /* The check runs on this machine, whatever the image is for. */
        if (path_is_in(words[0], "CGO_ENABLED=") || path_is_in(words[0], "GOEXPERIMENT=")) {
            build->words = argv_join(texts, build->words, ARGV(words[0]));
        }
    }
    if (argv_count(words) < 2 || !words_contain("build install run", bytes_of_text(words[1]))) {
        return false;
    }
    build->words = argv_join(texts, build->words, ARGV("go", "build"));
    for (words += 2; words[0] != NULL && words[0][0] == '-'; words++) {
        const char *name = words[0] + strspn(words[0], "-");
        const bool has_value =
            words[1] != NULL &&
            words_contain("o tags ldflags gcflags asmflags mod installsuffix buildmode p pgo",
                          bytes_of_text(name));
        if (has_value && strcmp(name, "o") == 0) {
            build->output = path_name(words[1]);
        } else if (!path_is_in(name, "o=")) {
            build->words =
                argv_join(texts, build->words, ARGV(words[0], has_value ? words[1] : NULL));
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

/* The build of a launch's binary: the one with that output, or else its image's only one, which names none. */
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
    /* A bare name may be any tool of the image, such as sleep or make. */
    return count == 1 && launch->whole_or_null == NULL && strchr(launch->words[0], '/') != NULL;
}

static void adopt(struct project *project,
                  const struct launch *launch,
                  const struct project_program *inferred_or_null,
                  struct program_list *programs)
{
    struct text_pool *texts = project->texts;
    struct go_build build;
    const struct project_program *found = NULL;
    const bool has_build = find_build(texts, launch, &build);
    for (const char *const *folder = launch->folders; has_build && *folder != NULL; folder++) {
        const char *package = path_join(texts, *folder, build.package);
        for (const struct project_program *at = inferred_or_null; at != NULL; at = at->next) {
            found =
                found == NULL && strcmp(path_folder(texts, at->path), package) == 0 ? at : found;
        }
    }
    if (found == NULL) {
        return;
    }
    struct project_program *program = program_list_add(texts, programs, *found);
    const char *package =
        text_format(texts, "./%s", path_folder(texts, found->path) + strlen(found->module));
    const char *const *words = argv_join(texts, build.words, ARGV("-o", found->words[0], package));
    program->words = argv_join(texts, found->words, build.arguments);
    program->build_or_null = argv_line(texts, words);
}

static const struct sign signs[] = {
    {("NewConsumerGroup|kafka.NewReader(|ConsumeClaim(|ConsumePartition(|PollFetches(|"
      "PollRecords(|FetchMessage(|.Subscribe(|.PSubscribe(|SubscribeTopics(|.Consume(|"
      "ReceiveMessage(|functions.CloudEvent("),
     NULL},
    {".Receive(", "pubsub|ubscription"},
    {"NewConsumer(", "afka|sarama"},
    {"ReadMessage(", "afka"},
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
    .infer = infer,
    .adopt = adopt,
};
