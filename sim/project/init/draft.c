#include "sim/project/init/draft.h"

#include "sim/os/files.h"
#include "sim/os/words.h"
#include "sim/project/init/samples.h"

#include <ctype.h>
#include <fnmatch.h>
#include <string.h>
#include <strings.h>

#define NAME_SIZE_MAX 48
#define FLINK_DEFAULT "2.2"
#define KAFKA_DEFAULT "4.2.0"
#define PLAIN_NAMES   "main index app server __main__ __init__ cmd src function"

static void put_word(const struct draft *draft, const char *word)
{
    bool is_plain = isalpha((unsigned char)word[0]) || word[0] == '.' || word[0] == '/';
    for (const char *at = word; *at != '\0'; at++) {
        is_plain &= isalnum((unsigned char)*at) || strchr("._/-", *at) != NULL;
    }
    is_plain &= !words_contain("null Null NULL", bytes_of_text(word));
    const struct document_node text = {.kind = DOCUMENT_SCALAR, .text = word, .is_quoted = true};
    (void)fputs(is_plain ? word
                         : document_json(&(struct document){.texts = draft->project->texts}, &text),
                draft->file);
}

static void
put_words(const struct draft *draft, const char *key, const char *const *words, bool is_list)
{
    (void)fprintf(draft->file, "    %s: %s", key, is_list ? "[" : "");
    for (const char *const *word = words; *word != NULL; word++) {
        (void)fputs(word == words ? "" : ", ", draft->file);
        put_word(draft, *word);
    }
    (void)fputs(is_list ? "]\n" : "\n", draft->file);
}

void draft_set(const struct draft *draft, const char *key, const char *value)
{
    put_words(draft, key, ARGV(value), false);
}

static void put_comment(const struct draft *draft, const char *text)
{
    (void)fprintf(draft->file, "    # %s\n", text);
}

/* What the user must look at goes into the file and to the terminal. It may quote the project's files. */
static void put_guess(struct draft *draft, const char *text)
{
    struct text_pool *texts = draft->project->texts;
    char *line = text_format(texts, "%s", text);
    for (char *at = line; *at != '\0'; at++) {
        *at = (char)(iscntrl((unsigned char)*at) ? ' ' : *at);
    }
    put_comment(draft, line);
    draft->guesses = text_format(texts, "%s  %s: %s\n", draft->guesses, draft->name, line);
}

#define GUESS(draft, ...) put_guess(draft, text_format((draft)->project->texts, __VA_ARGS__))

/* The first file with such a path and text, preferably in the program's module; or NULL. */
static const char *find_file(const struct draft *draft,
                             const struct project_program *program,
                             const char *pattern,
                             const char *parts)
{
    const char *found = NULL;
    for (const char *const *path = draft->project->paths; *path != NULL; path++) {
        if (fnmatch(pattern, *path, 0) != 0) {
            continue;
        }
        const struct source source = project_source(draft->project, *path);
        if (parts[0] == '\0' || source_mentions(&source, parts)) {
            if (path_is_in(*path, program->module)) {
                return *path;
            }
            found = found != NULL ? found : *path;
        }
    }
    return found;
}

/* Nothing is overwritten. */
static void write_new(struct draft *draft, const char *path, const char *text)
{
    FILE *file = fopen(path, "wx");
    const bool is_written = file != NULL && fputs(text, file) >= 0;
    if (file == NULL && file_exists(path)) {
        GUESS(draft, "%s exists already, and was left as it is.", path);
    } else if (file == NULL || fclose(file) != 0 || !is_written) {
        GUESS(draft, "%s could not be written.", path);
    }
}

static void put_samples(struct draft *draft, const struct project_program *program)
{
    const struct samples samples = samples_find(draft->project, program);
    const char *path = samples.kind == SAMPLES_READY
                           ? samples.origin
                           : text_format(draft->project->texts, "%s.samples.jsonl", draft->name);
    if (samples.kind == SAMPLES_NONE) {
        GUESS(draft, "Fill in %s with one message of each kind; {n} is a unique number.", path);
    } else if (samples.kind == SAMPLES_READY) {
        GUESS(draft, "The sample messages are those of %s.", path);
    } else {
        GUESS(draft, "Review the sample messages in %s, made from %s.", path, samples.origin);
    }
    if (samples.kind != SAMPLES_READY) {
        write_new(draft, path, samples.lines);
    }
    draft_set(draft, "records", path);
    put_comment(draft, "message-schema: order.avsc    # to send them as Avro or protobuf");
}

/* Only this name and place leave no doubt. Code that names the file probably runs it itself. */
static void put_schema(struct draft *draft, const struct project_program *program)
{
    const struct source schema = project_source_in(draft->project, program->module, "schema.sql");
    bool is_needed = source_mentions(&schema, "CREATE TABLE|create table");
    for (size_t i = 0; is_needed && i < program->code.count; i++) {
        is_needed = !source_mentions(&program->code.files[i].source, "schema.sql");
    }
    if (is_needed) {
        GUESS(draft, "The tables are those of %s.", schema.path);
        draft_set(draft, "schema", schema.path);
    } else {
        put_comment(draft, "schema: schema.sql    # your tables, or a folder of migrations");
    }
}

static void put_build(struct draft *draft, const struct project_program *program)
{
    if (program->build_or_null != NULL) {
        const char *in = program->module[0] == '\0' ? "" : " in ";
        GUESS(draft, "Before the check, run%s%s: %s", in, program->module, program->build_or_null);
    }
}

static void put_variables(struct draft *draft, const struct project_program *program)
{
    (void)fputs(program->variables == NULL ? "    # env: {TABLE: shop.orders}\n" : "    env:\n",
                draft->file);
    for (const struct project_variable *at = program->variables; at != NULL; at = at->next) {
        if (variables_value(program->variables, at->name) != at->value) {
            continue;
        }
        (void)fputs("      ", draft->file);
        put_word(draft, at->name);
        (void)fputs(": ", draft->file);
        put_word(draft, at->value);
        (void)fputc('\n', draft->file);
    }
}

static void put_worker(struct draft *draft, const struct project_program *program)
{
    struct text_pool *texts = draft->project->texts;
    const char *const *words = program_command(texts, program);
    const char *line = argv_line(texts, words);
    put_comment(draft, "A worker. For more keys, see `sinkproof help worker`.");
    if (program->origin != NULL) {
        const char *how = program->is_declared ? "taken" : "a guess";
        GUESS(draft, "The command is %s from %s: %s", how, program->origin, line);
    }
    const char *declared = program->declared_or_null;
    if (declared != NULL &&
        strcmp(declared + strcspn(declared, " "), line + strcspn(line, " ")) != 0) {
        GUESS(draft, "It stands for: %s", declared);
    }
    const char *notes = program->notes_or_null != NULL ? program->notes_or_null : "";
    for (struct bytes rest = bytes_of_text(notes); rest.size > 0;) {
        put_guess(draft, text_copy(texts, words_split(&rest, '\n')));
    }
    put_build(draft, program);
    put_words(draft, "command", words, true);
    put_samples(draft, program);
    put_variables(draft, program);
    put_schema(draft, program);
    put_comment(draft, "guarantee: effectively-once    # the default is at-least-once");
    put_comment(draft,
                "subscription: subscription.yaml    # from gcloud pubsub subscriptions describe");
}

static void put_flink(struct draft *draft, const struct project_program *program)
{
    if (find_file(draft, program, "lib/flink*.jar", "") != NULL) {
        GUESS(draft, "Flink and its connectors are the jars in lib/.");
        draft_set(draft, "classpath", "lib/*");
    } else if (program->flink_or_null != NULL) {
        GUESS(
            draft, "Flink's version, %s, comes from %s.", program->flink_or_null, program->origin);
        draft_set(draft, "flink", program->flink_or_null);
    } else {
        GUESS(draft,
              "Set `flink` to your version. Maven then fetches it and the job's connectors.");
        draft_set(draft, "flink", FLINK_DEFAULT);
    }
}

static void put_flink_config(struct draft *draft, const struct project_program *program)
{
    const char *settings = find_file(draft, program, "*flink-conf.yaml", "");
    if (settings == NULL) {
        settings = find_file(
            draft, program, "*config.yaml", "parallelism|checkpointing|taskmanager|jobmanager");
    }
    if (settings != NULL) {
        GUESS(draft, "Flink's settings are those of %s.", settings);
        draft_set(draft, "flink-config", settings);
    } else {
        put_comment(draft,
                    "flink-config: config.yaml    # your parallelism and checkpoint settings");
    }
}

static void put_sql(struct draft *draft, const struct project_program *program)
{
    put_comment(draft, "A Flink SQL job. For more keys, see `sinkproof help sql`.");
    put_words(draft, "target", program->words, false);
    put_flink(draft, program);
    put_flink_config(draft, program);
    const struct source script = project_source(draft->project, program->path);
    /* Samples can feed only such a source. */
    if (source_mentions(&script, "scan.startup.mode|properties.group.id|'subscription'") &&
        samples_find(draft->project, program).kind == SAMPLES_READY) {
        draft_set(draft, "run", "true");
        put_samples(draft, program);
    } else {
        put_comment(draft,
                    "run: true    # with `records`, run the whole job and not only its sinks");
    }
}

static void put_flink_job(struct draft *draft, const struct project_program *program)
{
    put_comment(draft, "A whole Flink job. For more keys, see `sinkproof help job`.");
    put_comment(draft, "Its arguments follow a --, as in: target: [job.jar, --, --stage, test]");
    GUESS(draft, "The job is %s in %s.", program->main_class_or_null, program->words[0]);
    put_build(draft, program);
    put_words(draft, "target", program->words, false);
    draft_set(draft, "class", program->main_class_or_null);
    put_flink(draft, program);
    put_samples(draft, program);
    put_flink_config(draft, program);
    put_comment(draft, "guarantee: exactly-once");
}

static void put_flink_sink(struct draft *draft, const struct project_program *program)
{
    const char *module = program->module;
    put_comment(draft, "A Flink sink. For more keys, see `sinkproof help flink`.");
    put_words(draft, "target", program->words, false);
    put_guess(draft,
              "Run `mvn test-compile dependency:copy-dependencies` first, or change `classpath`.");
    draft_set(draft,
              "classpath",
              text_format(draft->project->texts,
                          "%starget/classes:%starget/test-classes:%starget/dependency/*",
                          module,
                          module,
                          module));
}

static void put_connector(struct draft *draft, const struct project_program *program)
{
    put_comment(draft, "A Kafka Connect sink. For more keys, see `sinkproof help connect`.");
    put_words(draft, "target", program->words, false);
    put_guess(draft,
              "Set `plugin-path` to the folder of your plugins, and `kafka` to your version.");
    draft_set(draft, "plugin-path", "plugins");
    draft_set(draft, "kafka", KAFKA_DEFAULT);
}

/* After its function or file; or after a folder, if the file has a name such as main.py or only shows its module. */
static const char *name_of(struct draft *draft, const struct project_program *program)
{
    struct text_pool *texts = draft->project->texts;
    const char *module = path_stem(texts, program->module);
    const char *const choices[] = {program->function_or_null,
                                   program->starts_module ? module : NULL,
                                   path_stem(texts, program->path),
                                   path_stem(texts, path_folder(texts, program->path)),
                                   module};
    const char *base = NULL;
    for (size_t i = 0; i < ARRAY_COUNT(choices) && base == NULL; i++) {
        const struct bytes name = bytes_of_text(choices[i] != NULL ? choices[i] : "");
        const bool is_free =
            !words_contain(PLAIN_NAMES, name) && !words_contain(draft->names, name);
        base = name.size > 0 && is_free ? choices[i] : NULL;
    }
    char *stem = text_format(
        texts, "%.*s", NAME_SIZE_MAX, base != NULL ? base : path_stem(texts, program->path));
    for (char *at = stem; *at != '\0'; at++) {
        *at = (char)(isalnum((unsigned char)*at) || *at == '_' ? *at : '-');
    }
    base = isalpha((unsigned char)stem[0]) && strcasecmp(stem, "null") != 0 ? stem : "job";
    const char *name = base;
    for (uint32_t number = 2; words_contain(draft->names, bytes_of_text(name)); number++) {
        name = text_format(texts, "%s-%u", base, number);
    }
    draft->names = text_format(texts, "%s %s", draft->names, name);
    return name;
}

void draft_add(struct draft *draft, const struct project_program *program)
{
    (void)fprintf(draft->file, "%s", draft->names[0] == '\0' ? "" : "\n");
    draft->name = name_of(draft, program);
    (void)fprintf(draft->file, "  %s:\n", draft->name);
    switch (program->kind) {
    case PROGRAM_WORKER:
        put_worker(draft, program);
        return;
    case PROGRAM_SQL:
        put_sql(draft, program);
        return;
    case PROGRAM_FLINK_SINK:
        put_flink_sink(draft, program);
        return;
    case PROGRAM_FLINK_JOB:
        put_flink_job(draft, program);
        return;
    case PROGRAM_CONNECTOR:
        put_connector(draft, program);
        return;
    case PROGRAM_PYTHON_SINK:
        put_comment(draft, "A Python sink. For more keys, see `sinkproof help python`.");
        put_words(draft, "target", program->words, false);
        if (file_exists(".venv/bin/python")) {
            (void)fputs("    env: {SINKPROOF_PYTHON: .venv/bin/python}\n", draft->file);
        }
        return;
    case PROGRAM_NONE:
        break;
    }
    UNREACHABLE();
}
