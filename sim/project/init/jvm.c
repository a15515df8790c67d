/* Workers in Java and Kotlin. */
#include "sim/os/words.h"
#include "sim/project/init/jvm_build.h"
#include "sim/project/init/language.h"

#include <ctype.h>
#include <string.h>

#define INVOKER "java-function-invoker"
#define READS                                                                                      \
    "@KafkaListener|KafkaConsumer|Consumer.create|KafkaStreams|StreamsBuilder|KStream<|@Incoming|" \
    "@StreamListener|MessageReceiver|Subscriber.newBuilder|SubscriberStub|InboundChannelAdapter|"  \
    "MessageListenerContainer|KafkaReceiver|ConsumerConnector|ConsumerRecord|\"kafka:|"            \
    "@RabbitListener|@SqsListener|@JmsListener|.subscribe("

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
static bool is_started_by_framework(struct project *project, const struct jvm_build *build)
{
    const char *class = build->main_class_or_null;
    if (build->is_quarkus || class == NULL) {
        return build->is_quarkus;
    }
    const char *name = strrchr(class, '.') == NULL ? class : strrchr(class, '.') + 1;
    const char *file = text_format(project->texts, "%s.java", name);
    bool is_own = path_ends_in(name, "Kt");
    for (const char *const *path = project->paths; *path != NULL; path++) {
        is_own |= strcmp(path_name(*path), file) == 0 ||
                  (path_ends_in(*path, ".kt") && path_is_in(path_name(*path), name));
    }
    return !is_own;
}

static bool has_declared(const struct program_list *programs, const char *module)
{
    bool has = false;
    for (const struct project_program *at = programs->first; at != NULL; at = at->next) {
        has |= at->is_declared && strcmp(at->module, module) == 0;
    }
    return has;
}

static void add_function(struct project *project,
                         const struct jvm_build *build,
                         struct project_program program,
                         struct program_list *programs)
{
    program.is_function = true;
    program.function_or_null = program.main_class_or_null;
    program.origin = text_format(project->texts, "the function in %s", program.path);
    program.words = ARGV("java",
                         "-jar",
                         "target/java-function-invoker.jar",
                         "--classpath",
                         build->class_path,
                         "--target",
                         program.main_class_or_null);
    program.build_or_null = text_format(
        project->texts,
        "%s && mvn dependency:copy -Dartifact=com.google.cloud.functions.invoker:" INVOKER
        ":1.3.1 -DoutputDirectory=target -Dmdep.stripVersion",
        build->class_path_command);
    (void)program_list_add(project->texts, programs, program);
}

static void infer(struct project *project,
                  const struct source *source,
                  const char *module,
                  struct program_list *programs)
{
    struct text_pool *texts = project->texts;
    const bool has_main = source_mentions(source, "void main|fun main") &&
                          source_has(source, "^[^/*]*(void|fun) +main *\\(");
    const bool is_function =
        source_mentions(source, "com.google.cloud.functions") &&
        source_has(source, "implements.*(Background|CloudEvents|Http)Function");
    if (source_mentions(source, "StreamExecutionEnvironment|TableEnvironment|org.apache.beam") ||
        !(has_main || is_function || source_mentions(source, READS "|Verticle|org.apache.camel"))) {
        return;
    }
    const struct jvm_build build = jvm_build_read(project, module);
    const bool has_no_main =
        is_started_by_framework(project, &build) && (build.jar_runs || !has_main);
    const char *class =
        has_no_main && !build.is_quarkus ? build.main_class_or_null : class_of(source);
    struct project_program program = {
        .kind = PROGRAM_WORKER,
        .path = source->path,
        .module = module,
        .folder = module,
        .main_class_or_null = class,
        .origin = build.manifest,
        .is_declared =
            has_no_main ? !has_declared(programs, module)
            : build.main_class_or_null != NULL
                ? strcmp(build.main_class_or_null, class) == 0
                : has_main && source_mentions(source, "SpringApplication|runApplication"),
        .reaches_all = build.finds_beans || has_no_main,
    };
    if (program.is_declared && build.jar_runs) {
        program.words = argv_join(texts, ARGV("java", "-jar", build.jar), ARGV_NONE);
        program.build_or_null = build.jar_command;
    } else if (is_function) {
        add_function(project, &build, program, programs);
        return;
    } else if (has_main || (has_no_main && program.is_declared)) {
        program.words = argv_join(texts, ARGV("java", "-cp", build.class_path, class), ARGV_NONE);
        program.build_or_null = build.class_path_command;
        program.origin = program.is_declared
                             ? build.manifest
                             : text_format(texts, "the main method in %s", source->path);
    } else {
        return;
    }
    (void)program_list_add(texts, programs, program);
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

/* The jar has another path in the image, so only the properties and arguments are taken. */
static void adopt(struct project *project,
                  const struct launch *launch,
                  const struct project_program *inferred_or_null,
                  struct program_list *programs)
{
    struct text_pool *texts = project->texts;
    if (strcmp(path_name(launch->words[0]), "java") != 0) {
        return;
    }
    const char *const *words = argv_join(texts, ARGV("java"), ARGV_NONE);
    const char *const *word = launch->words + 1;
    for (; *word != NULL &&
           (word[0][0] == '-' ||
            words_contain("-cp -classpath --class-path --add-opens", bytes_of_text(word[-1])));
         word++) {
        if (strncmp(*word, "-D", 2) == 0 && strstr(*word, "=/") == NULL &&
            strstr(*word, "=file:") == NULL && !path_ends_in(*word, "=")) {
            words = argv_join(texts, words, ARGV(*word));
        }
    }
    const bool names_class = *word != NULL && !path_ends_in(*word, ".jar .war Launcher");
    const struct project_program *program =
        meant(project, launch, inferred_or_null, names_class ? *word : NULL);
    if (program != NULL) {
        words = argv_join(texts, words, program->words + 1);
        program_list_add(texts, programs, *program)->words =
            argv_join(texts, words, *word == NULL ? word : word + 1);
    }
}

const struct language language_jvm = {
    .endings = ".java .kt",
    .manifests = JVM_MANIFESTS,
    .reads = READS,
    .may_read = "Consumer<|Base64.getDecoder|Subscription",
    .variables = {"getenv\\(\"(" IDENTIFIER ")\"\\)"},
    .infer = infer,
    .adopt = adopt,
};
