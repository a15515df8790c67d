#include "sim/worker/forks/rehearsal.h"

#include "sim/os/interrupt.h"
#include "sim/os/port_map.h"
#include "sim/os/words.h"
#include "sim/process/child/engine.h"
#include "sim/process/driver/log.h"
#include "sim/run/reproducer.h"
#include "sim/worker/forks/origins.h"
#include "sim/worker/learning/trial.h"

#include <inttypes.h>

#define ROWS         13u
#define LOG_LINES    2u
#define BURSTS       5u
#define NO_FAULTS    "\"order\""
#define CRASH        "\"crash\""
#define FAILED_CALLS "\"refused\",\"ambiguous\",\"stream_cut\""
/* Every part of a date and a time is another after this long. */
#define OTHER_TIME (DAYS(397) + HOURS(13) + MINUTES(17) + MS(23457))

struct piece {
    const char *fault_kinds;
    uint64_t seed;
    nanos clock_start;
};

static const struct piece pieces[] = {
    {NO_FAULTS, 1, 0},
    {FAILED_CALLS, 2, 0},
    {CRASH, 3, 0},
    {FAILED_CALLS, 4, 0},
    {CRASH, 5, 0},
    {FAILED_CALLS, 6, 0},
};

/* A value that a library took from the clock or from random numbers in a rehearsal shows in this run. */
static const struct piece comparison = {NO_FAULTS, 100, OTHER_TIME};

static struct origins *origins_of(const struct hosted *hosted)
{
    const struct worker *worker = hosted->worker_or_null;
    return worker == NULL || worker->command.target.is_python ? NULL
                                                              : worker->command.origins_or_null;
}

static struct scenario *scenario_of(struct hosted *hosted, const struct piece *piece)
{
    const struct learning learning = {.worker = hosted->worker_or_null};
    const struct worker_terms *terms = &learning.worker->terms;
    const uint32_t rows = ROWS + terms->sample_count + terms->batch_rows;
    return trial_parse(
        &learning,
        text_format(&hosted->texts,
                    "{\"schema\":1,\"sink\":{\"type\":\"%s\"},\"oracles\":[\"liveness\"],"
                    "\"workload\":{\"records\":%" PRIu32 "},"
                    "\"faults\":{\"kinds\":[%s],\"cap_total\":2},"
                    "\"engine\":{\"burst\":%" PRIu32 ",\"clock_start_ms\":%" PRIu64
                    ",\"record_interval_ms\":300,\"restart\":{\"attempts\":2}},"
                    "\"budgets\":{\"stall_ms\":%" PRIu64 ",\"arena_bytes\":268435456}}",
                    hosted->name,
                    rows,
                    piece->fault_kinds,
                    rows / BURSTS,
                    piece->clock_start / NANOS_PER_MS,
                    worker_patience(terms) / NANOS_PER_MS));
}

/* Returns the run's digest. */
static uint64_t play(struct hosted *hosted, const struct piece *piece)
{
    struct scenario *scenario = scenario_of(hosted, piece);
    struct reproducer *reproducer = reproducer_create_alone(scenario);
    CHECK(reproducer != NULL);
    struct run_request request = reproducer_seed_request(scenario, piece->seed);
    request.choice.swarm = false;
    reproducer_name_run(reproducer, piece == &comparison ? "after the rehearsal" : "the rehearsal");
    const uint64_t digest = reproducer_run(reproducer, &request)->digest;
    reproducer_destroy(reproducer);
    scenario_destroy(scenario);
    return digest;
}

static const char *why_it_ended(struct hosted *hosted, const struct origins *origins)
{
    switch (origins->refusal) {
    case SHIM_REHEARSAL_HAS_NO_MAIN:
        return "its command names neither a main class nor a jar";
    case SHIM_REHEARSAL_SHARES_OWN_CLASS:
        /* The JVM names them in its last line. */
        return text_format(
            &hosted->texts,
            "a library loads one of its own classes, whose static fields would outlive a kill: %s",
            words_printable(&hosted->texts, words_trim(bytes_of_text(origins->last_line))));
    case SHIM_REHEARSAL_HAS_VIRTUAL_THREADS:
        return "it uses virtual threads, whose scheduler would outlive a kill";
    case SHIM_REHEARSAL_SILENT:
    case SHIM_REHEARSAL_EXITED:
        break;
    }
    const char *cause = origins->end_or_null != NULL ? origins->end_or_null
                        : hosted->board->failure[0] != '\0'
                            ? hosted->board->failure
                            : "the JVM that rehearsed it could not become a fork server";
    const char *log = process_log_read(origins->log, &hosted->texts, LOG_LINES);
    return text_format(&hosted->texts,
                       "%s%s%s",
                       cause,
                       log[0] == '\0' ? "" : "; its last output: ",
                       words_printable(&hosted->texts, words_trim(bytes_of_text(log))));
}

static const char *rehearse(struct hosted *hosted, struct origins *origins)
{
    origins->phase = ORIGINS_REHEARSING;
    const size_t count = ARRAY_COUNT(pieces);
    for (size_t i = 0; i < count && !hosted_has_failed(hosted) && !interrupt_is_pending(); i++) {
        if (i + 1 == count) {
            origins_stop_compiling(origins);
        }
        (void)play(hosted, &pieces[i]);
    }
    if (hosted_has_failed(hosted) || !origins_end_rehearsals(origins)) {
        return why_it_ended(hosted, origins);
    }
    origins->phase = ORIGINS_COMPARING;
    const uint64_t digest = play(hosted, &comparison);
    origins->phase = ORIGINS_COLD;
    return !hosted_has_failed(hosted) && play(hosted, &comparison) == digest
               ? NULL
               : "it behaves differently in a JVM that has run it before, probably because of a "
                 "library's static fields";
}

bool rehearsal_applies(const struct hosted *hosted)
{
    return origins_of(hosted) != NULL;
}

bool rehearsal_is_due(const struct hosted *hosted)
{
    const struct worker *worker = hosted->worker_or_null;
    return worker != NULL && worker->command.target.is_java &&
           !worker->start_cache.origins.has_rehearsed &&
           engine_variable("SINKPROOF_NO_REHEARSAL")[0] == '\0' &&
           engine_variable("SINKPROOF_NO_FORK")[0] == '\0' &&
           engine_variable("SINKPROOF_NO_START_CACHE")[0] == '\0';
}

/* NULL if the cold origin runs. */
static const char *why_no_origin(struct hosted *hosted, struct origins *origins_or_null)
{
    if (origins_or_null == NULL) {
        return "a script or another program starts its JVM";
    }
    if (origins_or_null->phase == ORIGINS_WAITING) {
        return "its command has flags for class data sharing, or no class path";
    }
    if (origins_start(origins_or_null)) {
        return NULL;
    }
    if (port_map_is_used()) {
        return "there are no namespaces";
    }
    const char *line = process_log_read(origins_or_null->spawn.log, &hosted->texts, 1);
    return text_format(&hosted->texts,
                       "its JVM cannot be forked: %s",
                       words_printable(&hosted->texts, words_trim(bytes_of_text(line))));
}

const char *rehearsal_run(struct hosted *hosted)
{
    CHECK(hosted->worker_or_null != NULL);
    struct origins *origins = origins_of(hosted);
    hosted->worker_or_null->start_cache.origins.has_rehearsed = true;
    const char *obstacle = why_no_origin(hosted, origins);
    if (obstacle != NULL) {
        return obstacle;
    }
    /* These runs leave no note, and their failures do not end the check. Like twins, they get no twins. */
    struct board *shared = hosted->board;
    hosted->board = board_create(0);
    CHECK(hosted->board != NULL);
    hosted->board->is_silent = true;
    hosted->worker_or_null->twins.is_running = true;
    obstacle = rehearse(hosted, origins);
    hosted->worker_or_null->twins.is_running = false;
    board_destroy(hosted->board);
    hosted->board = shared;
    origins->phase = ORIGINS_REHEARSED;
    if (obstacle != NULL) {
        origins_drop_rehearsed(origins);
    }
    return obstacle;
}

bool rehearsal_is_used(const struct hosted *hosted)
{
    return origins_of(hosted) != NULL && origins_of(hosted)->phase == ORIGINS_REHEARSED;
}

void rehearsal_skip_once(struct hosted *hosted_or_null)
{
    struct origins *origins = hosted_or_null == NULL ? NULL : origins_of(hosted_or_null);
    if (origins != NULL) {
        origins->wants_cold_start = true;
    }
}

void rehearsal_discard(struct hosted *hosted)
{
    origins_drop_rehearsed(origins_of(hosted));
}
