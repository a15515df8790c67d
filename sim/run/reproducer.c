#include "sim/run/reproducer.h"

#include "reports/story/journal/trace_text.h"
#include "scenarios/read/contracts/type.h"
#include "scenarios/read/services/catalogue.h"
#include "scenarios/read/workers/terms.h"
#include "sim/core/engine/engine.h"
#include "sim/core/search/deviation.h"
#include "sim/os/progress.h"
#include "sim/os/status.h"
#include "sim/os/watchdog.h"
#include "sim/os/workers.h"
#include "sim/run/run_log.h"

#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/types.h>
#include <sys/wait.h>
#include <unistd.h>

#define ALIGNMENT       ((size_t)4096)
#define OFFERS_MAX      (UINT32_C(1) << 20)
#define REAL_TIME_TRIES 6u

/* All of it lies in one piece of memory that is shared with forked processes. */
/* A small run is slow only while its process warms up. */
#define SLOW_RUN_MS     5000u
#define SLOW_RUN_EVENTS 2000u

struct reproducer {
    const struct scenario *scenario;
    const char *run_name_or_null;
    const char *sought_or_null; /* see reproducer_seek_question */
    uint64_t sought_triggers;
    size_t mapped;
    bool is_alone;                         /* no other process would see what a run leaves */
    void *details_or_null;                 /* TRANSCRIPT_SIZE bytes, shared as well */
    struct transcript *transcript_or_null; /* of the last run */
    struct runner runner;
    struct result result;
    struct pct pct; /* of the last run, if it was scheduled */
    bool is_scheduled;
    bool was_slow;
    uint32_t choices_needed;     /* of the last tape, for it to fit */
    bool defers_details;         /* in the present run */
    uint32_t done;               /* runs that the process of its own has made */
    uint64_t digests[2];         /* of these */
    struct run_config impatient; /* see reproducer_causes */
    struct causes causes;        /* of the last run, once they were asked for */
};

static struct reproducer *create(const struct scenario *scenario, void *take(size_t size))
{
    const size_t run_size = run_memory_size(&scenario->config);
    const size_t head = (sizeof(struct reproducer) + ALIGNMENT - 1) / ALIGNMENT * ALIGNMENT;
    struct reproducer *reproducer = take(head + run_size);
    if (reproducer == NULL) {
        return NULL;
    }
    reproducer->scenario = scenario;
    reproducer->mapped = head + run_size;
    runner_init(&reproducer->runner, (uint8_t *)reproducer + head, run_size);
    return reproducer;
}

struct reproducer *reproducer_create(const struct scenario *scenario)
{
    return create(scenario, workers_memory);
}

struct reproducer *reproducer_create_alone(const struct scenario *scenario)
{
    struct reproducer *reproducer = create(scenario, workers_memory_alone);
    if (reproducer != NULL) {
        reproducer->is_alone = true;
    }
    return reproducer;
}

void reproducer_destroy(struct reproducer *reproducer)
{
    if (reproducer->details_or_null != NULL) {
        workers_memory_free(reproducer->details_or_null, TRANSCRIPT_SIZE);
    }
    workers_memory_free(reproducer, reproducer->mapped);
}

void reproducer_keep_details(struct reproducer *reproducer)
{
    if (reproducer->details_or_null == NULL) {
        reproducer->details_or_null = workers_memory(TRANSCRIPT_SIZE);
    }
}

const struct scenario *reproducer_scenario(const struct reproducer *reproducer)
{
    return reproducer->scenario;
}

void reproducer_use(struct reproducer *reproducer, const struct scenario *scenario)
{
    reproducer->scenario = scenario;
}

void reproducer_name_run(struct reproducer *reproducer, const char *name)
{
    reproducer->run_name_or_null = name;
}

void reproducer_seek_question(struct reproducer *reproducer,
                              const char *id_or_null,
                              uint64_t trigger_digest)
{
    reproducer->sought_triggers = trigger_digest;
    reproducer->sought_or_null = id_or_null;
}

struct run_request reproducer_seed_request(const struct scenario *scenario, uint64_t seed)
{
    return (struct run_request){
        .choice =
            {
                .mode = CHOICE_SEEDED,
                .seed = seed,
                .identity = seed,
                .swarm = true,
                .kinds_allowed = scenario->config.faults.kinds,
            },
    };
}

struct run_request reproducer_tape_request(const struct tape *tape)
{
    return (struct run_request){
        .choice = {.mode = CHOICE_REPLAY, .tape = tape, .identity = tape->identity},
    };
}

/* A worker is killed at an early acknowledgement only while it has that bug. Once it is fixed, the run
 * rightly leaves the tape there. */
static uint32_t count_needed(const struct tape *tape_or_null)
{
    uint32_t count = 0;
    while (tape_or_null != NULL && count < tape_or_null->count &&
           tape_or_null->entries[count].key != engine_sites[ENGINE_SITE_WORKER_EARLY_ACK].key) {
        count++;
    }
    return count;
}

/* Whether a seed draws order by priorities. */
static bool policy_is_pct(const struct scenario *scenario, uint64_t seed)
{
    switch ((enum policy_kind)scenario->policy.kind) {
    case POLICY_SEEDS:
        return false;
    case POLICY_PCT:
        return true;
    case POLICY_MIXED:
        return seed % 2 == 0;
    }
    UNREACHABLE();
}

static void run_once(struct reproducer *reproducer,
                     const struct run_config *config,
                     const struct run_request *request)
{
    const struct scenario *scenario = reproducer->scenario;
    struct run_request made = *request;
    reproducer->runner.world = NULL;
    reproducer->transcript_or_null = NULL;
    reproducer->causes.count = 0;
    reproducer->choices_needed =
        count_needed(made.choice.mode == CHOICE_REPLAY ? made.choice.tape : NULL);
    if (made.keep_trace && reproducer->details_or_null != NULL) {
        reproducer->transcript_or_null =
            transcript_init(reproducer->details_or_null, scenario->config.job.log);
        reproducer->transcript_or_null->questions.sought_or_null = reproducer->sought_or_null;
        reproducer->transcript_or_null->questions.sought_triggers = reproducer->sought_triggers;
        if (reproducer->defers_details) {
            transcript_defer(reproducer->transcript_or_null);
        }
        made.observer_or_null = &reproducer->transcript_or_null->observer;
        made.violations_or_null = &reproducer->transcript_or_null->violations;
    }
    reproducer->is_scheduled =
        made.choice.mode == CHOICE_SEEDED && policy_is_pct(scenario, made.choice.seed);
    if (reproducer->is_scheduled) {
        pct_init(&reproducer->pct,
                 &(struct pct_options){
                     .seed = made.choice.seed,
                     .depth = scenario->policy.depth,
                     .steps = scenario->policy.steps,
                 });
        made.choice.order = &reproducer->pct.order;
    }
    runner_run(&reproducer->runner, config, &made, &reproducer->result);
}

static void repeat_by_tape(struct reproducer *reproducer,
                           const struct run_config *config,
                           const struct run_request *request)
{
    struct tape tape = reproducer_recorded(reproducer);
    struct tape_entry *entries = memory_take((tape.count + (size_t)1) * sizeof(*entries));
    for (uint32_t i = 0; i < tape.count; i++) {
        entries[i] = tape.entries[i];
    }
    tape.entries = entries;
    struct run_request again = *request;
    again.choice = reproducer_tape_request(&tape).choice;
    run_once(reproducer, config, &again);
    free(entries);
}

static const struct result *run_with(struct reproducer *reproducer,
                                     const struct run_config *config,
                                     const struct run_request *request)
{
    const uint64_t started_ms = config->job.host_or_null != NULL ? wall_milliseconds() : 0;
    run_once(reproducer, config, request);
    reproducer->was_slow = started_ms != 0 && reproducer->result.events >= SLOW_RUN_EVENTS &&
                           wall_milliseconds() - started_ms >= SLOW_RUN_MS;
    if (started_ms != 0) {
        const char *name = reproducer->run_name_or_null;
        run_log_add(name != NULL ? name : reproducer->scenario->name,
                    &request->choice,
                    &reproducer->result,
                    wall_milliseconds() - started_ms);
    }
    reproducer->run_name_or_null = NULL;
    /* A policy has state of its own, which cannot be rewound here. */
    if (reproducer->result.is_worth_repeating && request->choice.mode != CHOICE_POLICY) {
        run_once(reproducer, config, request);
    } else if (reproducer->result.is_worth_repeating && config->job.is_worker) {
        repeat_by_tape(reproducer, config, request);
    }
    return &reproducer->result;
}

const struct result *reproducer_run(struct reproducer *reproducer,
                                    const struct run_request *request)
{
    return run_with(reproducer, &reproducer->scenario->config, request);
}

bool reproducer_was_slow(const struct reproducer *reproducer)
{
    return reproducer->was_slow;
}

const struct result *reproducer_run_for_causes(struct reproducer *reproducer,
                                               const struct run_request *request)
{
    struct run_request made = *request;
    made.keep_trace = made.keep_trace || reproducer->scenario->config.job.host_or_null != NULL;
    reproducer_keep_details(reproducer);
    reproducer->defers_details = true;
    const struct result *result = reproducer_run(reproducer, &made);
    reproducer->defers_details = false;
    if (result->finding_count > 0 && reproducer->transcript_or_null != NULL) {
        transcript_catch_up(reproducer->transcript_or_null);
    }
    return result;
}

uint32_t reproducer_questions(const struct reproducer *reproducer,
                              const struct kept_question **questions)
{
    const struct transcript *transcript = reproducer->transcript_or_null;
    *questions = transcript != NULL ? transcript->questions.items : NULL;
    return transcript != NULL ? transcript->questions.count : 0;
}

struct cause reproducer_cause_of_question(const struct reproducer *reproducer,
                                          const struct kept_question *question)
{
    const uint32_t last = reproducer_world(reproducer)->journal->count - 1;
    struct cause cause = {
        .trigger_digest = run_questions_digest(question->triggers),
        .violation = {
            .oracle = SUMMARY_ORACLE_QUESTION,
            .finding = {.subject_kind = question->record != 0 ? SUBJECT_RECORD : SUBJECT_JOB,
                        .subject = question->record,
                        .record = question->record,
                        .position = question->position > 0 && question->position < last
                                        ? question->position
                                        : last,
                        .message = "this raises the question"}}};
    static_assert(sizeof cause.id == sizeof question->id);
    memcpy(cause.id, question->id, sizeof cause.id);
    triggers_add(&cause.triggers, question->triggers);
    return cause;
}

/* Like a violation, a question is what a search must keep. A run with a violation does not stand for it. */
static void take_sought_question(struct reproducer *reproducer)
{
    const struct kept_question *questions = NULL;
    const uint32_t count = reproducer_questions(reproducer, &questions);
    struct causes *causes = &reproducer->causes;
    for (causes->count = 0; causes->count < count && causes->count < CAUSES_MAX; causes->count++) {
        causes->list[causes->count] =
            reproducer_cause_of_question(reproducer, &questions[causes->count]);
    }
    if (count > 0) {
        transcript_catch_up(reproducer->transcript_or_null);
    }
}

const struct causes *reproducer_causes(struct reproducer *reproducer,
                                       const struct run_request *request)
{
    if (reproducer->result.finding_count > 0 && reproducer->transcript_or_null == NULL) {
        struct run_request traced = *request;
        traced.keep_trace = true;
        /* The whole trace of a livelock takes seconds, and only repeats itself. */
        reproducer->impatient = reproducer->scenario->config;
        reproducer->impatient.is_impatient |= reproducer->result.is_livelocked;
        reproducer_keep_details(reproducer);
        (void)run_with(reproducer, &reproducer->impatient, &traced);
    }
    if (reproducer->result.finding_count > 0 && reproducer->causes.count == 0) {
        const struct traced_run run = reproducer_traced(reproducer, NULL);
        causes_find(&run, &reproducer->result, &reproducer->causes);
        const struct delay_config *delay = &reproducer_scenario(reproducer)->config.job.delay;
        reproducer->causes.delay = delay->kind == DELAY_NONE ? 0 : delay->length;
    }
    if (reproducer->result.verdict != RUN_LIMIT && reproducer->result.finding_count == 0 &&
        reproducer->sought_or_null != NULL) {
        take_sought_question(reproducer);
    }
    return &reproducer->causes;
}

uint32_t reproducer_deviations(struct reproducer *reproducer,
                               const struct tape *tape,
                               uint32_t from,
                               struct tape_entry *entries,
                               uint32_t capacity)
{
    struct run_request request = reproducer_tape_request(tape);
    request.choice.offer_capacity = OFFERS_MAX;
    (void)reproducer_run(reproducer, &request);
    const struct world *world = reproducer_world(reproducer);
    return world == NULL
               ? 0
               : deviations_list(world->choice, catalogue_registry(), from, entries, capacity);
}

/* Wait for a process until its time is over; true when it ended by itself. end_of_pipe closes with
 * the process. */
static bool wait_until(pid_t pid, int end_of_pipe, nanos hang_after)
{
    struct watchdog watchdog = watchdog_start(pid);
    for (;;) {
        struct pollfd polled = {.fd = end_of_pipe, .events = POLLIN};
        if (poll(&polled, 1, 100) > 0) {
            return true;
        }
        if (watchdog_expired(&watchdog, hang_after)) {
            return false;
        }
    }
}

/* Blocks of the heap in sizes that sinks use: while they are held, malloc gives other addresses, and
 * other ones for each seed. */
#define NOISE_COUNT 64u

static void take_noise(void *blocks[NOISE_COUNT], uint64_t seed)
{
    const size_t first = (size_t)(seed % 61);
    const size_t more = (size_t)(seed % 37);
    for (size_t i = 0; i < NOISE_COUNT; i++) {
        blocks[i] = memory_take(16 + 24 * ((first + i) % 32) + 16 * (i == 0 ? more : 0));
    }
}

static void give_noise(void *blocks[NOISE_COUNT])
{
    for (size_t i = 0; i < NOISE_COUNT; i++) {
        free(blocks[i]);
    }
}

NORETURN static void
run_in_child(struct reproducer *reproducer, const struct run_request *requests, uint32_t count)
{
    const struct rlimit no_core = {0, 0};
    void *noise[NOISE_COUNT];
    (void)setrlimit(RLIMIT_CORE, &no_core);
    for (uint32_t i = 0; i < count; i++) {
        if (i > 0) {
            take_noise(noise, requests[i].choice.seed);
        }
        reproducer->digests[i] = reproducer_run(reproducer, &requests[i])->digest;
        reproducer->done = i + 1;
        if (i > 0) {
            give_noise(noise);
        }
    }
    exit(0);
}

static enum reproducer_end run_guarded(struct reproducer *reproducer,
                                       const struct run_request *requests,
                                       uint32_t count,
                                       nanos hang_after,
                                       int *detail)
{
    int pipe_ends[2];
    int status = 0;
    CHECK(!reproducer->is_alone);
    *detail = 0;
    reproducer->done = 0;
    /* A hosted sink has a process of its own already, and a fork would have to start another. */
    if (reproducer->scenario->config.job.host_or_null != NULL) {
        for (uint32_t i = 0; i < count; i++) {
            reproducer->digests[i] = reproducer_run(reproducer, &requests[i])->digest;
        }
        return REPRODUCER_DONE;
    }
    if (pipe(pipe_ends) != 0) {
        return REPRODUCER_NO_PROCESS;
    }
    (void)fflush(NULL);
    const pid_t pid = fork();
    if (pid == 0) {
        (void)close(pipe_ends[0]);
        run_in_child(reproducer, requests, count);
    }
    (void)close(pipe_ends[1]);
    const bool ended = pid > 0 && wait_until(pid, pipe_ends[0], hang_after);
    (void)close(pipe_ends[0]);
    if (pid < 0) {
        return REPRODUCER_NO_PROCESS;
    }
    if (!ended) {
        (void)kill(pid, SIGKILL);
    }
    while (waitpid(pid, &status, 0) < 0 && errno == EINTR) {
    }
    if (!ended) {
        return REPRODUCER_HUNG;
    }
    /* A sink that calls exit ends well and is not done. */
    if (WIFEXITED(status) && WEXITSTATUS(status) == 0 && reproducer->done == count) {
        return REPRODUCER_DONE;
    }
    if (WIFEXITED(status) && WEXITSTATUS(status) == STATUS_INTERNAL) {
        return REPRODUCER_NO_PROCESS; /* it has printed the cause */
    }
    *detail = WIFSIGNALED(status) ? WTERMSIG(status) : 0;
    return REPRODUCER_CRASHED;
}

enum reproducer_end reproducer_run_guarded(struct reproducer *reproducer,
                                           const struct run_request *request,
                                           nanos hang_after,
                                           int *detail)
{
    return run_guarded(reproducer, request, 1, hang_after, detail);
}

enum reproducer_end reproducer_run_twice_guarded(struct reproducer *reproducer,
                                                 const struct run_request requests[2],
                                                 nanos hang_after,
                                                 uint64_t digests[2])
{
    int detail = 0;
    const enum reproducer_end end = run_guarded(reproducer, requests, 2, hang_after, &detail);
    digests[0] = reproducer->digests[0];
    digests[1] = reproducer->digests[1];
    return end;
}

bool reproducer_tape_fitted(const struct reproducer *reproducer)
{
    /* A choice whose menu has only grown has drifted, and is still made. */
    return reproducer_recorded(reproducer).count >= reproducer->choices_needed;
}

const struct pct *reproducer_pct(const struct reproducer *reproducer)
{
    return reproducer->is_scheduled ? &reproducer->pct : NULL;
}

const struct world *reproducer_world(const struct reproducer *reproducer)
{
    return reproducer->runner.world;
}

const struct judge *reproducer_judge(const struct reproducer *reproducer)
{
    return reproducer->runner.judge;
}

const struct result *reproducer_result(const struct reproducer *reproducer)
{
    return &reproducer->result;
}

struct tape reproducer_recorded(const struct reproducer *reproducer)
{
    const struct world *world = reproducer_world(reproducer);
    struct tape tape = {0};
    if (world != NULL) {
        tape = world->choice->recorded;
        tape.identity = world->choice->identity;
    }
    return tape;
}

struct traced_run reproducer_traced(const struct reproducer *reproducer, struct text_pool *texts)
{
    CHECK(reproducer->runner.world != NULL);
    return (struct traced_run){texts, reproducer->runner.world, reproducer->transcript_or_null};
}

void reproducer_describe(const struct reproducer *reproducer,
                         uint32_t position,
                         struct byte_writer *writer)
{

    const struct world *world = reproducer->runner.world;
    if (position >= journal_first(world->journal) && position < world->journal->count) {
        struct text_pool texts = {0};
        const struct traced_run run = reproducer_traced(reproducer, &texts);
        byte_writer_text(writer, trace_line(&run, position));
        text_pool_fini(&texts);
    }
}

struct culprit culprit_of_finding(const struct result_finding *found)
{
    return (struct culprit){
        .oracle = found->oracle,
        .subject_kind = found->finding.subject_kind,
        .subject = found->finding.subject,
    };
}

bool culprit_is(const struct culprit *culprit, const struct result_finding *found)
{
    const bool same_kind =
        found->oracle == culprit->oracle && found->finding.subject_kind == culprit->subject_kind;
    return same_kind &&
           (culprit->subject_kind != SUBJECT_RECORD || culprit->subject == CULPRIT_ANY_RECORD ||
            found->finding.subject == culprit->subject);
}

const struct finding *culprit_find(const struct culprit *culprit, const struct result *result)
{
    for (uint32_t i = 0; i < result->finding_count; i++) {
        if (culprit_is(culprit, &result->findings[i])) {
            return &result->findings[i].finding;
        }
    }
    return NULL;
}

const struct finding *reproducer_find(const struct reproducer *reproducer,
                                      const struct culprit *culprit)
{
    if (culprit->cause_or_null == NULL) {
        return culprit_find(culprit, &reproducer->result);
    }
    const struct cause *cause =
        causes_get_triggered(&reproducer->causes, culprit->cause_or_null, culprit->trigger_digest);
    return cause != NULL && cause->violation.oracle == culprit->oracle ? &cause->violation.finding
                                                                       : NULL;
}

static bool breaks(const struct result *result, uint8_t oracle)
{
    for (uint32_t i = 0; i < result->finding_count; i++) {
        if (result->findings[i].oracle == oracle) {
            return true;
        }
    }
    return false;
}

uint32_t reproducer_tries(const struct scenario *scenario)
{
    const struct hosted_type *type = hosted_type_of(scenario->config.job.sink);
    return type != NULL && type->worker_or_null != NULL && type->worker_or_null->is_in_real_time
               ? REAL_TIME_TRIES
               : 1;
}

bool reproducer_shows(struct reproducer *reproducer,
                      const struct run_request *request,
                      const struct culprit *culprit,
                      nanos hang_after)
{
    if (culprit->oracle == SUMMARY_ORACLE_CRASH || culprit->oracle == SUMMARY_ORACLE_HANG) {
        int detail = 0;
        const enum reproducer_end end =
            reproducer_run_guarded(reproducer, request, hang_after, &detail);
        return end ==
               (culprit->oracle == SUMMARY_ORACLE_HANG ? REPRODUCER_HUNG : REPRODUCER_CRASHED);
    }
    const bool is_question = culprit->oracle == SUMMARY_ORACLE_QUESTION;
    reproducer_seek_question(
        reproducer, is_question ? culprit->cause_or_null : NULL, culprit->trigger_digest);
    if (culprit->cause_or_null == NULL) {
        (void)reproducer_run(reproducer, request);
    } else if (breaks(reproducer_run_for_causes(reproducer, request), culprit->oracle) ||
               is_question) {
        (void)reproducer_causes(reproducer, request);
    }
    return reproducer_find(reproducer, culprit) != NULL;
}
