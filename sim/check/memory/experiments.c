#include "sim/check/memory/experiments.h"

#include "scenarios/read/contracts/descriptor.h"
#include "sim/check/generator/pace.h"
#include "sim/core/link/failure.h"
#include "sim/hosted/observers/memory.h"

#include <inttypes.h>

#define FACTOR 10u

#define BACKLOG_PERIOD     SECONDS(60) /* Kafka Connect's default */
#define BACKLOG_PERIOD_MIN SECONDS(20) /* a shorter one is a bound in itself */
#define BACKLOG_ROW_BYTES  1200u       /* in the last run, to fill a buffer of 128 MiB */

static const struct scale {
    const char *unit;
    const char *budget;
    const char *remedy;
    uint32_t rows_first;
    uint32_t rows_last;
    uint32_t bursts;
} by_rows = {.unit = "rows",
             .budget = "budgets.entries",
             .remedy = "give the collection a bound; if it has a larger one, declare that with "
                       "--set budgets.entries=N",
             .rows_first = 1200,
             .rows_last = 120000,
             .bursts = 48},
  by_destinations = {.unit = "destinations",
                     .budget = "budgets.destinations",
                     .remedy = "evict idle destinations; if there is a larger bound, declare that "
                               "with --set budgets.destinations=N",
                     .rows_first = 144,
                     .rows_last = 1440,
                     .bursts = 24};

/* The intervals let rows expire after a day, and destinations after a week. */
static const struct design {
    const char *name;
    const char *circumstances;
    const struct scale *scale;
    nanos interval; /* of bursts; for a backlog, this and the next follow from the job */
    nanos period;   /* of checkpoints */
} designs[] = {
    [MEMORY_TRIAL_STEADY] = {"steady", "over 32 hours", &by_rows, MINUTES(40), MINUTES(40)},
    [MEMORY_TRIAL_OUTAGE] = {"outage", "during an outage", &by_rows, SECONDS(2), SECONDS(4)},
    [MEMORY_TRIAL_BACKLOG] = {"backlog", "between two offset commits", &by_rows, 0, 0},
    [MEMORY_TRIAL_DESTINATIONS] =
        {"destinations", "over 12 days", &by_destinations, HOURS(12), HOURS(12)},
};

struct experiment {
    struct stages *stages;
    enum memory_trial_kind kind;
    uint32_t rows;
    struct memory_trial_result result; /* of the last run */
};

static nanos backlog_period(const struct settings *settings)
{
    const bool is_fixed = settings_at(settings, "engine.checkpoint.interval")->pinned;
    return is_fixed && pace_period(settings) < BACKLOG_PERIOD ? pace_period(settings)
                                                              : BACKLOG_PERIOD;
}

/* A burst must fit into its channel, or the next would follow at once. */
static void describe(void *context, uint64_t index, struct probe *probe, void *data)
{
    (void)index;
    (void)data;
    const struct experiment *experiment = context;
    const enum memory_trial_kind kind = experiment->kind;
    const struct design *design = &designs[kind];
    const struct scale *scale = design->scale;
    const bool is_backlog = kind == MEMORY_TRIAL_BACKLOG;
    const nanos period =
        is_backlog ? backlog_period(&experiment->stages->generator->settings) : design->period;
    const nanos interval =
        is_backlog ? period / (scale->bursts + scale->bursts / 4) : design->interval;
    (void)snprintf(probe->name,
                   sizeof probe->name,
                   "%" PRIu32 " rows %s",
                   experiment->rows,
                   design->circumstances);
    probe->remedy_or_null = scale->remedy;
    (void)snprintf(probe->preferred,
                   sizeof probe->preferred,
                   "$plan=requests %s",
                   kind == MEMORY_TRIAL_OUTAGE
                       ? "faults.catalogue=true faults.outage_calls=3000 budgets.safety=1h"
                       : "");
    (void)snprintf(probe->forced,
                   sizeof probe->forced,
                   "budgets.memory_trial=%s oracles=no-leak engine.subtasks=1 engine.sources=1 "
                   "engine.channel_capacity=8192 "
                   "workload.records=%" PRIu32 " engine.burst=%" PRIu32
                   " workload.padding_bytes=%u "
                   "engine.checkpoint.interval=%" PRIu64 "ns engine.record_interval=%" PRIu64 "ns",
                   design->name,
                   experiment->rows,
                   experiment->rows / scale->bursts,
                   is_backlog && experiment->rows == scale->rows_last ? BACKLOG_ROW_BYTES : 0,
                   period,
                   interval);
}

/* The first request after a row begins the outage. */
static uint32_t begin_outage(void *data, const struct stage_draw *draw)
{
    (void)data;
    const struct world *world = draw->world_or_null;
    const struct failure_offer *offer = world == NULL ? NULL : failure_offer_now(world);
    if (offer == NULL || !offer->is_lasting || offer->call.request == 0 ||
        world->kind_counts[HOST_ACCEPTED] == 0) {
        return 0;
    }
    for (uint32_t i = 0; i < offer->table->count; i++) {
        const struct failure *failure = &offer->table->failures[i];
        if ((draw->mask >> i & 2) != 0 && failure->code == PORT_UNAVAILABLE &&
            failure->effect == APPLIED_NO) {
            return i + 1;
        }
    }
    return 0;
}

static void observe(void *data, struct reproducer *reproducer)
{
    struct memory_trial_result *result = data;
    *result = memory_watch_last_trial(reproducer_scenario(reproducer)->config.job.sink);
}

static bool take(void *context, uint64_t index, const struct stage_outcome *outcome)
{
    (void)index;
    struct experiment *experiment = context;
    experiment->result = *(const struct memory_trial_result *)outcome->data;
    return experiment->result.is_leak;
}

/* Whether the last run could see the collection pass its bound. */
static bool needs_more_rows(const struct experiment *experiment)
{
    const struct memory_trial_result *result = &experiment->result;
    const struct scale *scale = designs[experiment->kind].scale;
    const uint64_t bound =
        settings_at(&experiment->stages->generator->settings, scale->budget)->initial.number;
    return result->is_complete && result->is_growing && !result->is_leak &&
           experiment->rows < scale->rows_last && bound < scale->rows_last &&
           (uint64_t)result->size * (scale->rows_last / experiment->rows) > bound / 2;
}

static bool is_suspect(const struct board_count *growth, enum memory_trial_kind kind)
{
    return strcmp(growth->detail, designs[kind].name) == 0;
}

/* What was measured replaces the notes of the seeds. */
static void conclude(const struct experiment *experiment, struct board *board)
{
    const struct memory_trial_result *result = &experiment->result;
    const struct design *design = &designs[experiment->kind];
    const bool is_settled = result->is_complete && (result->is_leak || !result->is_growing);
    for (uint32_t i = 0; result->is_complete && i < board->growing.count; i++) {
        if (is_suspect(&board->growing.items[i], experiment->kind)) {
            board_remove_note(board, board->growing.items[i].subject);
        }
    }
    if (experiment->kind == MEMORY_TRIAL_DESTINATIONS && !result->is_complete &&
        !stages_are_over(experiment->stages)) {
        board_note(board,
                   "the run with many destinations did not finish, so what the sink keeps for each "
                   "is not judged");
    }
    if (!result->is_leak && result->size > 0 &&
        (result->is_growing || (is_settled && experiment->kind != MEMORY_TRIAL_BACKLOG))) {
        board_note(board,
                   text_format(&experiment->stages->generator->session->texts,
                               "%s %s %" PRId64 " entries after %" PRIu32 " %s %s%s",
                               result->name,
                               is_settled ? "had levelled off at" : "was still growing, with",
                               result->size,
                               result->extent,
                               design->scale->unit,
                               design->circumstances,
                               is_settled ? "" : ", and may have no bound"));
    }
}

static enum status run(struct stages *stages, struct board *board, enum memory_trial_kind kind)
{
    struct experiment experiment = {.stages = stages, .kind = kind};
    const struct stage_batch batch = {.title = "memory",
                                      .count = 1,
                                      .data_size = sizeof experiment.result,
                                      .context = &experiment,
                                      .describe = describe,
                                      .choose = kind == MEMORY_TRIAL_OUTAGE ? begin_outage : NULL,
                                      .observe = observe,
                                      .take = take};
    enum status status = STATUS_OK;
    for (bool goes_on = true; goes_on && !stages_are_over(stages);) {
        experiment.rows =
            experiment.rows == 0 ? designs[kind].scale->rows_first : experiment.rows * FACTOR;
        status = stage_run(stages, &batch);
        goes_on = status == STATUS_OK && needs_more_rows(&experiment);
    }
    conclude(&experiment, board);
    return status;
}

/* Kafka Connect hands a task all that its topics hold until the next commit. A Flink job has no such
 * default interval, and many of its sinks must hold their rows until the checkpoint. */
static bool
is_needed(const struct generator *generator, const struct board *board, enum memory_trial_kind kind)
{
    const struct options *options = generator->session->options;
    const struct hosted_type *type = hosted_type_of(generator->settings.sink);
    if (kind == MEMORY_TRIAL_DESTINATIONS) {
        return type->declared.open_route.value_or_null != NULL && options->shard.index == 1;
    }
    bool is = kind == MEMORY_TRIAL_BACKLOG && type->can->has_group && stages_include_all(options) &&
              options->shard.index == 1 &&
              backlog_period(&generator->settings) >= BACKLOG_PERIOD_MIN;
    for (uint32_t i = 0; i < board->growing.count; i++) {
        is |= is_suspect(&board->growing.items[i], kind);
    }
    return is;
}

enum status memory_experiments_run(struct stages *stages)
{
    const struct generator *generator = stages->generator;
    struct hosted *hosted = generator->session->hosted_or_null;
    if (hosted == NULL || !engine_descriptor_of(generator->settings.sink)->finds_leaks ||
        generator->records.file.count > 0 || settings_at(&generator->settings, "oracles")->pinned) {
        return STATUS_OK;
    }
    enum status status = STATUS_OK;
    for (enum memory_trial_kind kind = MEMORY_TRIAL_STEADY;
         kind <= MEMORY_TRIAL_DESTINATIONS && status == STATUS_OK;
         kind++) {
        status =
            is_needed(generator, hosted->board, kind) ? run(stages, hosted->board, kind) : status;
    }
    return status;
}
