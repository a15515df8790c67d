/* Workers in Java and Kotlin. */
#include "sim/os/words.h"
#include "sim/project/init/jvm_build.h"
#include "sim/project/init/language.h"

#include <ctype.h>
#include <string.h>

#define ENGINES "StreamExecutionEnvironment|TableEnvironment|org.apache.beam|org.apache.spark"

static const char *class_of(const struct source *source)
{
    struct text_pool *texts = source->texts;
    const char *package = source_find(source, "^package +([A-Za-z0-9_.]+)");
    char *name = text_format(texts,
                             "%s%s",
                             path_stem(texts, source->path),
                             source_has(source, "^(suspend )?fun main") ? "Kt" : "");
    name[0] = (char)(path_ends_in(source->path, ".kt") ? toupper((unsigned char)name[0]) : name[0]);
    return package == NULL ? name : text_format(texts, "%s.%s", package, name);
}

/* Whether the main class is a framework's, so that no file of the project has it. */
static bool
is_started_by_framework(struct project *project, struct code module, const struct jvm_build *build)
{
    const char *class = build->main_class_or_null;
    if (build->is_quarkus || class == NULL) {
        return build->is_quarkus;
    }
    const char *name = strrchr(class, '.') == NULL ? class : strrchr(class, '.') + 1;
    const char *file = text_format(project->texts, "%s.java", name);
    bool is_own = path_ends_in(name, "Kt");
    for (size_t i = 0; i < module.count; i++) {
        const char *own = path_name(module.files[i].source.path);
        is_own |= strcmp(own, file) == 0 || (path_ends_in(own, ".kt") && path_is_in(own, name));
    }
    return !is_own;
}

static void add_main(struct project *project,
                     const struct jvm_build *build,
                     struct project_program program,
                     struct program_list *programs)
{
    const bool runs_jar = program.is_declared && build->jar_runs;
    program.words = runs_jar ? ARGV("java", "-jar", build->jar)
                             : ARGV("java", "-cp", build->class_path, program.main_class_or_null);
    program.doubt_or_null = runs_jar || build->has_class_path
                                ? NULL
                                : "its build makes neither a jar that runs nor a class path";
    program.build_or_null = runs_jar ? build->jar_command : build->class_path_command;
    program.origin = program.is_declared
                         ? build->manifest
                         : text_format(project->texts, "the main method in %s", program.path);
    (void)program_list_add(project->texts, programs, program);
}

static void infer(struct project *project, struct code module, struct program_list *programs)
{
    const char *folder = module.files->module;
    const struct jvm_build build = jvm_build_read(project, folder);
    struct project_program program = {.kind = PROGRAM_WORKER, .module = folder, .folder = folder};
    if (is_started_by_framework(project, module, &build)) {
        program.path = code_reader(module, NULL) != NULL ? code_reader(module, NULL)
                                                         : module.files->source.path;
        program.main_class_or_null =
            build.main_class_or_null != NULL ? build.main_class_or_null : "";
        program.is_declared = true;
        program.starts_module = true;
        add_main(project, &build, program, programs);
        return;
    }
    struct project_program *const before = programs->last;
    for (const struct code_file *file = module.files; file < module.files + module.count; file++) {
        const struct source *source = &file->source;
        if (!source_mentions(source, "void main|fun main") || source_mentions(source, ENGINES) ||
            !source_has(source, "^[^/*]*(void|fun) +main *\\(")) {
            continue;
        }
        const bool starts_beans = source_mentions(
            source,
            "SpringApplication|runApplication|Micronaut.|ApplicationContext|org.apache.camel.main");
        program.path = source->path;
        program.main_class_or_null = class_of(source);
        program.is_declared =
            build.main_class_or_null != NULL
                ? strcmp(build.main_class_or_null, program.main_class_or_null) == 0
                : starts_beans;
        program.starts_module = starts_beans;
        add_main(project, &build, program, programs);
    }
    /* Classes are often loaded by name, so all of a module's code belongs to its only program. */
    struct project_program *first = before != NULL ? before->next : programs->first;
    if (first != NULL && first == programs->last && first->is_declared) {
        first->starts_module = true;
    }
}

/* The program that a launch means: by its class, or else the declared one of the likeliest module. */
static const struct project_program *meant(struct project *project,
                                           const struct launch *launch,
                                           const struct project_program *inferred_or_null,
                                           const char *class_or_null)
{
    for (const char *const *folder = launch->folders; *folder != NULL; folder++) {
        const char *module = project_module(project, *folder, JVM_MANIFESTS);
        for (const struct project_program *at = inferred_or_null; at != NULL; at = at->next) {
            if (class_or_null != NULL ? strcmp(at->main_class_or_null, class_or_null) == 0
                                      : at->is_declared && strcmp(at->module, module) == 0) {
                return at;
            }
        }
    }
    return NULL;
}

/* The jar has another path in the image, so the build gives the words that name the code. */
static void adopt(struct project *project,
                  const struct launch *launch,
                  const struct project_program *inferred_or_null,
                  struct program_list *programs)
{
    struct text_pool *texts = project->texts;
    if (strcmp(path_name(launch->words[0]), "java") != 0) {
        return;
    }
    const char *const *words = argv_copy(texts, ARGV("java"));
    const char *const *word = launch->words + 1;
    for (; *word != NULL &&
           (word[0][0] == '-' ||
            words_contain("-cp -classpath --class-path --add-opens", bytes_of_text(word[-1])));
         word++) {
        const char *paths = "-jar -cp -classpath --class-path";
        if (!words_contain(paths, bytes_of_text(*word)) &&
            !words_contain(paths, bytes_of_text(word[-1]))) {
            words = argv_join(texts, words, ARGV(*word));
        }
    }
    const bool names_class = *word != NULL && !path_ends_in(*word, ".jar .war Launcher");
    const struct project_program *program =
        meant(project, launch, inferred_or_null, names_class ? *word : NULL);
    if (program != NULL) {
        words = argv_join(texts, words, program->words + 1);
        struct project_program *added = program_list_add(texts, programs, *program);
        added->words = argv_join(texts, words, *word == NULL ? word : word + 1);
        if (*word != NULL && path_ends_in(*word, ".jar") &&
            strcmp(program->words[1], "-jar") != 0) {
            added->doubt_or_null = "how its build makes that jar was not understood";
        }
    }
}

static const struct sign signs[] = {
    {("@KafkaListener|KafkaConsumer<|KafkaConsumer(|KafkaStreams(|StreamsBuilder|KStream<|"
      "@Incoming|@StreamListener|MessageReceiver|Subscriber.newBuilder|SubscriberStub|"
      "InboundChannelAdapter|MessageListenerContainer|KafkaReceiver|ConsumerConnector|"
      "ConsumerRecord|from(\"kafka:|CloudEventsFunction|BackgroundFunction|@RabbitListener|"
      "@SqsListener|@JmsListener"),
     NULL},
    {"Consumer.create", "afka"},
    {".subscribe(", "PubSubTemplate|PubSubSubscriber|onsumer.subscribe("},
    {" Consumer<", "@Bean"},
    {"Base64.getDecoder", "PubSub|Pubsub|getMessage().getData"},
    {0},
};

const struct language language_jvm = {
    .endings = ".java .kt",
    .manifests = JVM_MANIFESTS,
    .signs = signs,
    .imports = " ", /* a class of the same package needs no import */
    .arguments = "args[0]|picocli|JCommander|args.length|commons.cli",
    .has_one_class_per_file = true,
    .infer = infer,
    .adopt = adopt,
};
