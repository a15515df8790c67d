#include "sim/sweep/steady.h"

#include "sim/os/files.h"
#include "sim/os/process.h"
#include "sim/os/progress.h"
#include "sim/run/reproducer.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define RUNS_MAX       32u
#define RUNS_LEAST     8u /* however slow the machine is */
#define MILLISECONDS   1000u
#define PROCESSES      3u  /* started anew: one may be loaded where this one is */
#define RUNS_ELSEWHERE 16u /* in each of these */
#define FILL_FIRST     0x00
#define FILL_SECOND    0xa5

/* One run, made twice in one process. */
struct twice {
    uint64_t seed;
    bool done;
    uint64_t digests[2];
};

struct check {
    struct session *session;
    const struct steady_subject *subject;
    struct twice runs[RUNS_MAX];
    uint32_t count;
    const char **why;
    uint64_t *seed;
};

static void
differs(const struct check *check, const struct twice *run, const char *where, uint64_t other)
{
    *check->seed = run->seed;
    *check->why = text_format(&check->session->texts,
                              "%s gave digest 0x%016" PRIx64 " and, %s, 0x%016" PRIx64
                              ": the sink depends on more than its state, the time and the event",
                              check->subject->tape_or_null != NULL
                                  ? "the tape"
                                  : text_format(&check->session->texts, "seed %" PRIu64, run->seed),
                              run->digests[0],
                              where,
                              other);
}

static enum status not_made(const struct check *check, const char *cause)
{
    *check->why = text_format(&check->session->texts, "the runs could not be compared: %s", cause);
    return STATUS_INTERNAL;
}

static enum reproducer_end
run_twice(const struct check *check, struct reproducer *reproducer, struct twice *run)
{
    const struct steady_subject *subject = check->subject;
    struct run_request requests[2];
    for (uint32_t i = 0; i < 2; i++) {
        requests[i] = subject->tape_or_null != NULL
                          ? reproducer_tape_request(subject->tape_or_null)
                          : reproducer_seed_request(subject->scenario, run->seed);
        requests[i].fill_on = true;
        requests[i].fill = i == 0 ? FILL_FIRST : FILL_SECOND;
    }
    const enum reproducer_end end = reproducer_run_twice_guarded(
        reproducer, requests, check->session->options->hang_after, run->digests);
    run->done = end == REPRODUCER_DONE;
    return end;
}

/* The first and the second run of each. */
static enum status first_and_second(struct check *check)
{
    const uint64_t count =
        check->subject->tape_or_null != NULL ? 1 : seed_range_count(check->subject->seeds);
    const uint64_t started = wall_milliseconds();
    struct reproducer *reproducer = reproducer_create(check->subject->scenario);
    if (reproducer == NULL) {
        return not_made(check, "no memory for a run");
    }
    enum status status = STATUS_OK;
    for (uint64_t i = 0; status == STATUS_OK && i < count && i < RUNS_MAX; i++) {
        struct twice *run = &check->runs[check->count];
        run->seed = check->subject->seeds.first + i;
        const enum reproducer_end end = run_twice(check, reproducer, run);
        if (end == REPRODUCER_HUNG || end == REPRODUCER_NO_PROCESS) {
            status = end == REPRODUCER_HUNG ? STATUS_OK : not_made(check, "no process for a run");
            break;
        }
        check->count++;
        if (run->done && run->digests[0] != run->digests[1]) {
            differs(check, run, "run again in the same process", run->digests[1]);
            status = STATUS_NONDETERMINISM;
        }
        if (check->count >= RUNS_LEAST && wall_milliseconds() - started > MILLISECONDS) {
            break;
        }
    }
    reproducer_destroy(reproducer);
    return status;
}

static uint32_t elsewhere_count(const struct check *check)
{
    return check->count < RUNS_ELSEWHERE ? check->count : RUNS_ELSEWHERE;
}

/* Have another process make the runs, with freed memory overwritten. Returns its exit status. */
static int ask(const struct check *check, struct bytes *output)
{
    const struct options *options = check->session->options;
    struct text_pool *texts = &check->session->texts;
    const struct steady_subject *subject = check->subject;
    const char *program = program_path(texts);
    const char *words[32] = {

        program != NULL ? program : options->program,
        "digests",
        subject->word,
        "--profile",
        profile_name(subject->scenario->config.profile),
        "--hang-after",
        text_format(texts, "%" PRIu64 "ms", options->hang_after / NANOS_PER_MS),
    };
    size_t count = 7;
    if (subject->tape_or_null == NULL) {
        words[count++] = "--seeds";
        words[count++] = text_format(texts,
                                     "%" PRIu64 "-%" PRIu64,
                                     check->runs[0].seed,
                                     check->runs[elsewhere_count(check) - 1].seed);
    } else if (subject->tape_path_or_null != NULL) {
        words[count++] = "--tape";
        words[count++] = subject->tape_path_or_null;
    }
    if (options->policy != POLICY_SEEDS) {
        words[count++] = "--policy";
        words[count++] = policy_name(options->policy);
        words[count++] = "--depth";
        words[count++] = text_format(texts, "%" PRIu32, subject->scenario->policy.depth);
    }
    if (options->flink_config != NULL) {
        words[count++] = "--flink-config";
        words[count++] = options->flink_config;
    }
    if (options->oracle != NULL) {
        words[count++] = "--oracle";
        words[count++] = options->oracle;
    }
    if (options->sink != NULL) {
        words[count++] = "--sink";
        words[count++] = options->sink;
    }
    if (options->without_oracle != NULL) {
        words[count++] = "--without-oracle";
        words[count++] = options->without_oracle;
    }
    /* NOLINTBEGIN(concurrency-mt-unsafe): one thread */
    const bool was_set = getenv("MALLOC_PERTURB_") != NULL;
    (void)setenv("MALLOC_PERTURB_", "165", 0);
    const int exit_status = process_read(words, texts, output);
    if (!was_set) {
        (void)unsetenv("MALLOC_PERTURB_");
    }
    /* NOLINTEND(concurrency-mt-unsafe) */
    return exit_status;
}

/* The third run of some. A run that ended here must end there too. */
static enum status third(const struct check *check)
{
    struct bytes output = {0};
    const int exit_status = ask(check, &output);
    if (exit_status != 0) {
        return not_made(check,
                        exit_status < 0 ? "sinkproof could not be started again"
                                        : "sinkproof failed when it was started again");
    }
    const char *text = (const char *)output.data;
    for (uint32_t i = 0; i < elsewhere_count(check); i++) {
        const struct twice *run = &check->runs[i];
        const char *digest = strstr(text, " digest ");
        const char *end = strchr(text, '\n');
        uint64_t value = 0;
        if (end == NULL) {
            return not_made(check, "another process did not report all its runs");
        }
        const bool told =
            digest != NULL && digest < end && sscanf(digest, " digest 0x%" SCNx64, &value) == 1;
        if (run->done && (!told || value != run->digests[0])) {
            differs(check, run, told ? "in another process" : "crashing in another process", value);
            return STATUS_NONDETERMINISM;
        }
        text = end + 1;
    }
    return STATUS_OK;
}

enum status steady_check(struct session *session,
                         const struct steady_subject *subject,
                         const char **why,
                         uint64_t *seed)
{
    struct check check = {.session = session, .subject = subject, .why = why, .seed = seed};
    *seed = subject->seeds.first;
    enum status status = first_and_second(&check);
    for (uint32_t i = 0; i < PROCESSES && status == STATUS_OK && check.count > 0; i++) {
        status = third(&check);
    }
    return status;
}
