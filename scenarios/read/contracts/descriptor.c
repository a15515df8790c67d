#include "scenarios/read/contracts/descriptor.h"

#include "scenarios/read/workers/terms.h"

#include <inttypes.h>

enum engine {
    ENGINE_C = 0,
    ENGINE_FLINK,
    ENGINE_CONNECT,
    ENGINE_PYTHON,
    ENGINE_WORKER,
    ENGINE_REAL_TIME_WORKER,
    ENGINE_FLINK_JOB,
    ENGINE_COUNT,
};

#define WITH_HOST                                                                                  \
    .has_contract = true, .has_virtual_time = true, .has_client_faults = true,                     \
    .lists_unrun_lines = true, .finds_leaks = true, .takes_debug_port = true,                      \
    .seeds_default = 1000

static const struct engine_descriptor engines[ENGINE_COUNT] = {
    [ENGINE_C] = {"C sink",
                  .has_contract = true,
                  .has_checkpoints = true,
                  .has_virtual_time = true,
                  .finds_leaks = true,
                  .takes_upgrade_flags = true,
                  .seeds_default = 20000},
    [ENGINE_FLINK] = {"Flink (Java, SQL)",
                      WITH_HOST,
                      .has_checkpoints = true,
                      .takes_upgrade_flags = true},
    [ENGINE_CONNECT] = {"Kafka Connect", WITH_HOST},
    [ENGINE_PYTHON] = {"Python sink",
                       WITH_HOST,
                       .has_checkpoints = true,
                       .takes_upgrade_flags = true},
    [ENGINE_WORKER] = {"Worker",
                       .fetches_input = true,
                       .has_virtual_time = true,
                       .has_client_faults = true,
                       .lists_unrun_lines = true,
                       .cells_default = 160,
                       .seeds_default = 40},
    [ENGINE_REAL_TIME_WORKER] = {"Worker in real time",
                                 .fetches_input = true,
                                 .cells_default = 80,
                                 .seeds_default = 40},
    [ENGINE_FLINK_JOB] = {"Whole Flink job",
                          .fetches_input = true,
                          .has_virtual_time = true,
                          .has_client_faults = true,
                          .lists_unrun_lines = true,
                          .keeps_state = true,
                          .runs_cluster = true,
                          .has_graph = true,
                          .has_dear_windows = true,
                          .cells_default = 120,
                          .seeds_default = 8},
};

const struct engine_descriptor *engine_descriptor_of_worker(const struct worker_terms *terms)
{
    return &engines[terms->input.habits.job.is_whole_job ? ENGINE_FLINK_JOB
                    : terms->is_in_real_time             ? ENGINE_REAL_TIME_WORKER
                                                         : ENGINE_WORKER];
}

const struct engine_descriptor *engine_descriptor_of(const struct sink_type *sink)
{
    const struct hosted_type *type = hosted_type_of(sink);
    const struct worker_terms *worker = worker_terms_of(sink);
    if (type == NULL) {
        return &engines[ENGINE_C];
    }
    if (worker != NULL) {
        return engine_descriptor_of_worker(worker);
    }
    if (type->can->has_group) {
        return &engines[ENGINE_CONNECT];
    }
    return &engines[type->is_on_flink || type->can->has_slots ? ENGINE_FLINK : ENGINE_PYTHON];
}

const struct engine_words *engine_words_of_source(enum feed_kind source)
{
    static const struct engine_words subscription = {
        "acknowledgement", "acknowledge the message", "acknowledged"};
    static const struct engine_words topic = {
        "offset commit", "commit the offset", "covered by an offset commit"};
    static const struct engine_words push = {
        "successful response", "respond with success", "acknowledged by a successful response"};
    static const struct engine_words function = {
        "return", "return from the function", "acknowledged by the function's return"};
    return source == FEED_TOPIC      ? &topic
           : source == FEED_TASKS    ? &push
           : source == FEED_PUSH     ? &push
           : source == FEED_FUNCTION ? &function
                                     : &subscription;
}

void engine_descriptors_print(FILE *file)
{
    static const struct {
        const char *title;
        size_t offset;
    } rows[] = {
#define ROW(title, field) {title, offsetof(struct engine_descriptor, field)}
        ROW("Declares a contract", has_contract),
        ROW("Takes checkpoints", has_checkpoints),
        ROW("Runs in virtual time", has_virtual_time),
        ROW("Its client library meets failed connections, failed tokens and silence",
            has_client_faults),
        ROW("Lines that never ran are listed", lists_unrun_lines),
        ROW("Leaks are found", finds_leaks),
        ROW("`--upgrade-from`", takes_upgrade_flags),
        ROW("`--debug-port`", takes_debug_port),
#undef ROW
    };
    (void)fputs("| |", file);
    for (size_t i = 0; i < ENGINE_COUNT; i++) {
        (void)fprintf(file, " %s |", engines[i].name);
    }
    (void)fputs("\n|---|", file);
    for (size_t i = 0; i < ENGINE_COUNT; i++) {
        (void)fputs("---|", file);
    }
    for (size_t row = 0; row < ARRAY_COUNT(rows); row++) {
        (void)fprintf(file, "\n| %s |", rows[row].title);
        for (size_t i = 0; i < ENGINE_COUNT; i++) {
            const bool *has = (const bool *)((const char *)&engines[i] + rows[row].offset);
            (void)fputs(*has ? " yes |" : " no |", file);
        }
    }
    (void)fputs("\n| Seeds of a default check |", file);
    for (size_t i = 0; i < ENGINE_COUNT; i++) {
        (void)fprintf(
            file, " %" PRIu32 " |", engines[i].has_virtual_time ? engines[i].seeds_default : 0);
    }
    (void)fputs("\n", file);
}
