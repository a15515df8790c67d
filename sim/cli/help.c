#include "sim/cli/help.h"

#include "sim/os/words.h"

#include <string.h>

enum {
    SENTENCE_COLUMN = 28,
    LINE_COLUMNS = 100,
    UNGROUPED_OPTIONS_MAX = 12
};

static const char check_examples[] =
    "examples:\n"
    "  sinkproof check job.jar --flink 2.2 --records rows.jsonl a whole Flink job\n"
    "  sinkproof check job.sql --flink 2.2.0                    the sinks of a Flink SQL job\n"
    "  sinkproof check com.acme.OrdersCheck --classpath @cp     a Flink sink in Java\n"
    "  sinkproof check connector.json --plugin-path plugins     a Kafka Connect sink\n"
    "  sinkproof check --records rows.jsonl -- python main.py   a worker, unchanged\n"
    "  sinkproof check orders_sink.py --checklist               a Python sink, as a quick gate\n\n";

static const char check_summary[] =
    "usage: sinkproof check [OPTION...] [NAME...]       the checks in sinkproof.yaml (see init)\n"
    "       sinkproof check [OPTION...] FILE|CLASS      a Flink job, Flink sink or connector\n"
    "       sinkproof check [OPTION...] -- COMMAND...   a worker\n\n"
    "Test whether a program keeps its delivery guarantee. Flags override sinkproof.yaml.\n";

static const char check_pointers[] =
    "\nnext:  sinkproof show FINDING, or sinkproof accept FINDING REASON\n"
    "flags: sinkproof help worker|job|sql|flink|connect|python; sinkproof help check has them "
    "all\n";

static const struct {
    const char *name;
    const char *usage;
    const char *sentence;
} kinds[] = {
    {"worker",
     "--records rows.jsonl [OPTION...] -- python worker.py",
     "Check a Pub/Sub or Kafka consumer, a task handler or a function, unchanged."},
    {"job",
     "JOB.jar|JOB.sql --run --records rows.jsonl --flink VERSION [OPTION...] [-- ARGUMENT...]",
     "Check a whole Flink job, from its source to its sinks."},
    {"sql", "JOB.sql...|FOLDER --flink VERSION [OPTION...]", "Check the sinks of a Flink SQL job."},
    {"flink",
     "CLASS --classpath CP [OPTION...]",
     "Check a Flink sink in Java. The class implements SinkUnderTest or StreamUnderTest."},
    {"connect", "CONNECTOR.json --plugin-path DIR [OPTION...]", "Check a Kafka Connect sink."},
    {"python", "FILE.py[:CLASS] [OPTION...]", "Check a subclass of sinkproof.Sink."},
};

static const struct {
    const char *commands;
    enum option_id id;
    const char *sentence;
} own_sentences[] = {
#define X(commands, id, sentence) {commands, OPTION_##id, sentence},
#include "sim/cli/help.def"
#undef X
};

static const char *const group_titles[OPTION_GROUP_COUNT] = {
    [OPTION_GROUP_NONE] = "options",
    [OPTION_GROUP_PROGRAM] = "the sink and its jars",
    [OPTION_GROUP_SETTINGS] = "your settings",
    [OPTION_GROUP_ROWS] = "your rows",
    [OPTION_GROUP_DESTINATION] = "the destination",
    [OPTION_GROUP_PROMISE] = "what must hold",
    [OPTION_GROUP_UPGRADE] = "upgrades",
    [OPTION_GROUP_SEARCH] = "the search",
    [OPTION_GROUP_REPORT] = "reports",
};

static const char *sentence_of(const struct command *command, enum option_id id)
{
    for (size_t i = 0; i < ARRAY_COUNT(own_sentences); i++) {
        struct bytes names = bytes_of_text(own_sentences[i].commands);
        while (own_sentences[i].id == id && names.size > 0) {
            if (bytes_equal(words_split(&names, ' '), bytes_of_text(command->name))) {
                return own_sentences[i].sentence;
            }
        }
    }
    return option_text(id)->sentence;
}

static void print_option(FILE *file, const struct command *command, enum option_id id)
{
    const char *placeholder = option_text(id)->placeholder_or_null;
    int column =
        fprintf(file, "  %s %s", option_text(id)->name, placeholder == NULL ? "" : placeholder);
    bool must_break = column >= SENTENCE_COLUMN - 1;
    for (struct bytes rest = bytes_of_text(sentence_of(command, id)); rest.size > 0;) {
        const struct bytes word = words_split(&rest, ' ');
        if (must_break || column + 1 + (int)word.size > LINE_COLUMNS) {
            (void)fputc('\n', file);
            column = 0;
            must_break = false;
        }
        const int gap = column < SENTENCE_COLUMN ? SENTENCE_COLUMN - column : 1;
        column += fprintf(file, "%*s%.*s", gap, "", (int)word.size, (const char *)word.data);
    }
    (void)fputc('\n', file);
}

static void print_options(FILE *file, const struct command *command, const enum option_id *list)
{
    size_t count = 0;
    while (list[count] != OPTION_NONE) {
        count++;
    }
    for (enum option_group group = OPTION_GROUP_NONE; group < OPTION_GROUP_COUNT; group++) {
        bool has_title = false;
        for (const enum option_id *at = list; *at != OPTION_NONE; at++) {
            if (group ==
                (count > UNGROUPED_OPTIONS_MAX ? option_text(*at)->group : OPTION_GROUP_NONE)) {
                if (!has_title) {
                    (void)fprintf(file, "\n%s:\n", group_titles[group]);
                }
                has_title = true;
                print_option(file, command, *at);
            }
        }
    }
}

void help_print(FILE *file, const struct command *command)
{
    enum option_id allowed[OPTION_COUNT];
    options_of_command(command->name, allowed);
    (void)fprintf(file,
                  "%susage: sinkproof %s%s %s\n\n%s\n",
                  command->run == command_check ? check_examples : "",
                  command->name,
                  allowed[0] != OPTION_NONE ? " [OPTION...]" : "",
                  command->arguments,
                  command->sentence != NULL ? command->sentence : "for internal use");
    print_options(file, command, allowed);
}

#define EVERYDAY_OPTIONS                                                                           \
    OPTIONS(OPTION_QUICK,                                                                          \
            OPTION_TIME_LIMIT,                                                                     \
            OPTION_STOP_AT,                                                                        \
            OPTION_RECORDS,                                                                        \
            OPTION_HTML,                                                                           \
            OPTION_JUNIT,                                                                          \
            OPTION_VERBOSE)

void help_print_short(FILE *file, const struct command *command)
{
    if (command->run != command_check) {
        help_print(file, command);
        return;
    }
    (void)fputs(check_summary, file);
    print_options(file, command, EVERYDAY_OPTIONS);
    (void)fputs(check_pointers, file);
}

/* Flags for the search and for reports are the same for all kinds. */
static bool is_of_kind(enum option_id id, const char *kind)
{
    const struct option_text *text = option_text(id);
    return option_is_for(id, kind) && (text->kinds[0] != '\0' || text->group == OPTION_GROUP_ROWS ||
                                       id == OPTION_SURVIVE || id == OPTION_ACCEPT);
}

bool help_print_kind(FILE *file, const struct command *check, const char *name)
{
    size_t kind = 0;
    while (kind < ARRAY_COUNT(kinds) && strcmp(kinds[kind].name, name) != 0) {
        kind++;
    }
    if (kind == ARRAY_COUNT(kinds)) {
        return false;
    }
    enum option_id list[OPTION_COUNT];
    options_of_command(check->name, list);
    size_t count = 0;
    for (const enum option_id *at = list; *at != OPTION_NONE; at++) {
        if (is_of_kind(*at, name)) {
            list[count++] = *at;
        }
    }
    list[count] = OPTION_NONE;
    (void)fprintf(
        file, "usage: sinkproof check %s\n\n%s\n", kinds[kind].usage, kinds[kind].sentence);
    print_options(file, check, list);
    (void)fputs("\nIn sinkproof.yaml, each flag is a key without its dashes.\n"
                "sinkproof help check also lists the flags for the search and for reports.\n",
                file);
    return true;
}
