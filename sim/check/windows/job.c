#include "sim/check/windows/job.h"

#include "scenarios/read/contracts/descriptor.h"
#include "scenarios/read/contracts/type.h"
#include "scenarios/read/workers/terms.h"
#include "sim/check/stages/probe_file.h"
#include "sim/check/stages/stage.h"
#include "sim/check/windows/words.h"
#include "sim/os/words.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define ROWS_PER_INTERVAL 2u
#define INTERVALS         3u
#define ROWS_MAX          24u
#define CLOCK_ERROR       MINUTES(1) /* of the condition close-clocks */

/* Only the delay goes wrong. A job that still fails after four restarts has stopped for good. */
#define SHAPE                                                                                      \
    "engine.sources=- engine.subtasks=- engine.burst=- engine.idle=- engine.failovers=- "          \
    "engine.restart.region=- engine.restart.attempts=4 engine.savepoint.at=- "                     \
    "engine.own_settings=- workload.splits=- faults.kinds=service,reading"

/* These judge pace, which a delay distorts, or resources. */
#define UNUSED_ORACLES                                                                             \
    "timely-output timely-send bounded-wait bounded-stall no-needless-restart retry-budget "       \
    "task-survives no-expiry no-leak contract progress"

/* The seeds keep clear of expiries, and the models are otherwise free to be late with them. */
static const struct {
    const char *path;
    const char *value;
    const char *unless_or_null; /* a setting of the user's from which the rules derive it */
} least_retentions[] = {
    {"model.tombstone_ttl", "1h", "option.name_retention"},
    {"model.tombstone_extra", "-", NULL},
    {"model.transaction_timeout_floor", "-", NULL},
    {"option.transaction_timeout", "-", NULL},
    {"model.transactional_id_expiration", "-", NULL},
    {"model.unit_ttl", "-", NULL},
    {"model.history_retention", "-", NULL},
    {"model.pending_ttl_from", "creation", NULL},
    {"model.gc_delay", "0s", NULL},
};

static bool is_pinned(const struct settings *settings, const char *path_or_null)
{
    const uint32_t index =
        path_or_null == NULL ? SETTING_NONE : settings_find(settings, path_or_null);
    return index != SETTING_NONE && settings->items[index].pinned;
}

static const struct engine_descriptor *engine_of(const struct generator *generator)
{
    return engine_descriptor_of(generator->simplest->config.job.sink);
}

const char *window_job_obstacle(const struct generator *generator)
{
    const struct job_config *config = &generator->simplest->config.job;
    const struct hosted_type *type = hosted_type_of(config->sink);
    if (engine_of(generator)->keeps_state &&
        worker_terms_of(config->sink)->input.checkpoint_interval == 0) {
        return "the job takes no checkpoints";
    }
    if (config->facts.batch || !config->checkpointing) {
        return "the job takes no checkpoints";
    }
    return type != NULL && type->is_upgrade ? "they are measured for each side of an upgrade alone"
                                            : NULL;
}

bool window_job_lacks(const struct window_job *job, enum delay_kind kind)
{
    if (engine_of(job->generator)->has_dear_windows) {
        return kind != DELAY_DOWNTIME;
    }
    return job->generator->simplest->config.job.is_worker &&
           (kind == DELAY_SLOW_CHECKPOINT || kind == DELAY_RESTART_LOOP);
}

static const char *oracles_of(struct text_pool *texts, const struct run_config *config)
{
    const char *list = "";
    for (uint32_t i = 0; i < config->oracle_count; i++) {
        if (!words_contain(UNUSED_ORACLES, bytes_of_text(config->oracles[i]->name))) {
            list = text_format(texts, "%s%s,", list, config->oracles[i]->name);
        }
    }
    return list;
}

static const char *settings_of(struct generator *generator, nanos checkpoint_timeout)
{
    struct text_pool *texts = &generator->session->texts;
    const char *all =
        text_format(texts, SHAPE " engine.checkpoint.timeout=%" PRIu64 "ns", checkpoint_timeout);
    for (size_t i = 0; i < ARRAY_COUNT(least_retentions); i++) {
        if (!is_pinned(&generator->settings, least_retentions[i].path) &&
            !is_pinned(&generator->settings, least_retentions[i].unless_or_null)) {
            all = text_format(
                texts, "%s %s=%s", all, least_retentions[i].path, least_retentions[i].value);
        }
    }
    return all;
}

/* The user's, or else Flink's default if the user's checkpoints fit it. */
static nanos checkpoint_timeout_of(const struct generator *generator)
{
    const struct job_config *config = &generator->simplest->config.job;
    const nanos given =
        settings_at(&generator->settings, "engine.checkpoint.timeout")->initial.number;
    return given > config->checkpoint_duration ? given : config->checkpoint_timeout;
}

static nanos clock_error_of(const struct generator *generator, const char *path)
{
    const struct setting *setting = settings_at(&generator->settings, path);
    return setting->pinned ? setting->initial.number : CLOCK_ERROR;
}

static nanos spacing_of(const struct job_config *config, nanos interval)
{
    const nanos cycle =
        nanos_add(config->checkpoint_concurrent > 1 ? 0 : config->checkpoint_duration,
                  config->checkpoint_min_pause);
    return cycle > interval ? cycle : interval;
}

void window_job_init(struct window_job *job, struct stages *stages)
{
    struct generator *generator = stages->generator;
    const struct run_config *config = &generator->simplest->config;
    const struct judge_facts *facts = &config->facts;
    const nanos timeout = checkpoint_timeout_of(generator);
    *job = (struct window_job){
        .stages = stages,
        .generator = generator,
        .interval = spacing_of(&config->job, config->job.checkpoint_interval),
        .duration = config->job.checkpoint_duration,
        .restart = nanos_add(config->job.detection_delay, config->job.restart_delay),
        .clock_offset = clock_error_of(generator, "engine.clock_offset"),
        .clock_jump = clock_error_of(generator, "engine.clock_jump"),
        .has_checkpoints = config->job.host_or_null == NULL || !config->job.host_or_null->has_group,
        .settings = settings_of(generator, timeout),
        .oracles = oracles_of(&generator->session->texts, config),
    };
    if (engine_of(generator)->keeps_state) {
        job->interval = worker_terms_of(config->job.sink)->input.checkpoint_interval;
        job->has_checkpoints = true;
    }
    time_limits_note(&job->limits, TIME_LIMIT_CHECKPOINT, job->has_checkpoints ? timeout : 0);
    time_limits_note(&job->limits, TIME_LIMIT_RECOVERY_WINDOW, facts->declared_window);
    time_limits_note(
        &job->limits, TIME_LIMIT_RECOVERY_WINDOW, facts->expiry_fails ? facts->recovery_window : 0);
}

/* A row comes just after each barrier, and so waits as long as any can. Input outlasts the second checkpoint. */
static const char *pace_of(struct text_pool *texts, const struct window_job *job, nanos interval)
{
    const uint64_t rows =
        (uint64_t)ROWS_PER_INTERVAL * INTERVALS + ROWS_PER_INTERVAL * job->duration / interval;
    const uint64_t count = rows < ROWS_MAX ? rows : ROWS_MAX;
    const bool has_file = job->generator->records.file.count > 0;
    return text_format(texts,
                       "workload.%s=%" PRIu64 " " WINDOW_INTERVAL_PATH "=%" PRIu64
                       "ns engine.record_interval=%" PRIu64 "ns",
                       has_file ? "limit" : "records",
                       count,
                       interval,
                       interval / ROWS_PER_INTERVAL + MS(1));
}

static const char *
clocks_of(struct text_pool *texts, const struct window_job *job, const struct delay_config *delay)
{
    if (delay->clocks == DELAY_CLOCKS_TRUE) {
        return "";
    }
    return text_format(
        texts,
        " engine.delay.clocks=%s engine.delay.late_requests=%s engine.clock_offset=%" PRIu64
        "ns engine.clock_jump=%" PRIu64 "ns",
        delay_clocks_names[delay->clocks],
        delay->has_late_requests ? "true" : "false",
        job->clock_offset,
        job->clock_jump);
}

static void
describe_trial(const struct window_job *job, const struct window_trial *trial, struct probe *probe)
{
    struct text_pool texts = {0};
    const char *path = trial->path_or_null;
    const nanos interval = path != NULL && strcmp(path, WINDOW_INTERVAL_PATH) == 0
                               ? spacing_of(&job->generator->simplest->config.job, trial->value)
                               : job->interval;
    const int size = snprintf(
        probe->forced,
        sizeof probe->forced,
        "%s %s%s oracles=%s%s engine.delay.kind=%s engine.delay.at=%s engine.delay.length=%" PRIu64
        "ns engine.delay.steps=%" PRIu32 "%s",
        job->settings,
        path == NULL ? "" : text_format(&texts, "%s=%" PRIu64 "ns ", path, trial->value),
        pace_of(&texts, job, interval),
        job->oracles,
        trial->must_finish ? "progress" : "",
        delay_kind_names[trial->delay.kind],
        delay_moment_names[trial->delay.moment],
        trial->delay.length,
        trial->delay.steps,
        clocks_of(&texts, job, &trial->delay));
    CHECK(size > 0 && (size_t)size < sizeof probe->forced);
    (void)snprintf(probe->name,
                   sizeof probe->name,
                   "%s",
                   window_delay_text(&texts, &trial->delay, job->has_checkpoints));
    text_pool_fini(&texts);
}

uint64_t window_job_option(const struct window_job *job, uint32_t index)
{
    struct probe *probe = memory_take(sizeof *probe);
    struct scenario_fault fault;
    describe_trial(job, &(struct window_trial){.delay = {.length = SECONDS(1), .steps = 1}}, probe);
    struct scenario *scenario = probe_build(job->generator, probe, &fault);
    free(probe);
    if (scenario == NULL) {
        return 0;
    }
    const uint64_t value = scenario->config.job.options[index].number;
    scenario_destroy(scenario);
    return value;
}

struct batch {
    struct window_job *job;
    const struct window_trial *trials;
    struct window_run *runs;
    bool counts;
};

static void describe(void *context, uint64_t index, struct probe *probe, void *data)
{
    (void)data;
    const struct batch *batch = context;
    describe_trial(batch->job, &batch->trials[index], probe);
}

static bool take(void *context, uint64_t index, const struct stage_outcome *outcome)
{
    struct batch *batch = context;
    batch->job->runs++;
    if (outcome->is_lost) {
        return true;
    }
    const struct window_run *run = outcome->data;
    batch->runs[index] = *run;
    /* Another setting may bring other limits. The sink's patience shows only in a delay with fine steps. */
    if (batch->trials[index].path_or_null == NULL) {
        struct time_limits *known = &batch->job->limits;
        known->staged_rows = time_limit_shorter(known->staged_rows, run->limits.staged_rows);
        for (uint32_t i = 1; i < TIME_LIMIT_REQUEST; i++) {
            time_limits_note(known, i, run->limits.lengths[i]);
        }
    }
    return batch->counts;
}

static void run_batch(struct batch *batch, uint32_t count)
{
    struct window_job *job = batch->job;
    for (uint32_t i = 0; i < count; i++) {
        batch->runs[i] = (struct window_run){.outcome = WINDOW_UNKNOWN};
    }
    if (count > 0 && job->status == STATUS_OK && !stages_are_over(job->stages)) {
        job->status = stage_run(job->stages,
                                &(struct stage_batch){.title = "recovery windows",
                                                      .count = count,
                                                      .data_size = sizeof(struct window_run),
                                                      .context = batch,
                                                      .describe = describe,
                                                      .observe = window_run_observe,
                                                      .take = take});
    }
}

void window_job_run(struct window_job *job,
                    const struct window_trial *trials,
                    uint32_t count,
                    struct window_run *runs)
{
    run_batch(&(struct batch){.job = job, .trials = trials, .runs = runs}, count);
}

void window_job_count(struct window_job *job, const struct window_trial *trial)
{
    struct window_run run;
    struct batch batch = {.job = job, .trials = trial, .runs = &run, .counts = true};
    run_batch(&batch, 1);
}

const char *
window_job_write(struct window_job *job, const struct window_trial *trial, const char *name)
{
    struct probe *probe = text_memory(&job->generator->session->texts, 1, sizeof *probe);
    describe_trial(job, trial, probe);
    return probe_file_write(job->generator, probe_json(job->generator, probe), "windows", name);
}

const char *
window_job_save(struct window_job *job, const struct window_trial *trial, const char *name)
{
    struct session *session = job->generator->session;
    const char *path = window_job_write(job, trial, name);
    return path == NULL ? NULL
                        : text_format(&session->texts,
                                      "%s replay %s%s",
                                      session->options->program,
                                      text_shell_word(&session->texts, path),
                                      session_selection(session));
}
