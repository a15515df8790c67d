#include "sim/check/stages/older_state.h"

#include "scenarios/read/contracts/descriptor.h"
#include "sim/check/checklist/script.h"
#include "sim/check/generator/pace.h"
#include "sim/check/generator/worker_rules.h"

#include <inttypes.h>

#define INTERVAL_MAX HOURS(1) /* of engine.record_interval */

/* Rows keep arriving while the job is down, so the restored job cuts its batches elsewhere. A sink that skips
 * what it has committed under the same number then skips new rows. */
#define DOWNTIME_INTERVALS 2u

/* The first run is the control. If it loses rows too, the older state is not to blame, and the other stages
 * describe that loss better. */
static const struct design {
    uint32_t checkpoints; /* before the crash */
    bool goes_back;
} designs[] = {{3, false}, {3, true}, {2, true}};

struct experiment {
    const struct generator *generator;
    bool has_failed_control;
    bool has_judged;
};

struct plot {
    struct design design;
    uint32_t rows_at_checkpoint; /* that had been delivered when the last of those completed */
    bool has_crashed;
};

static bool is_whole_job(const struct generator *generator)
{
    return engine_descriptor_of(generator->settings.sink)->runs_cluster;
}

static nanos interval_of(const struct generator *generator)
{
    const nanos period = is_whole_job(generator)
                             ? worker_terms_of(generator->settings.sink)->input.checkpoint_interval
                             : pace_period(&generator->settings);
    return period < INTERVAL_MAX ? period : INTERVAL_MAX;
}

static void describe(void *context, uint64_t index, struct probe *probe, void *data)
{
    const struct generator *generator = ((const struct experiment *)context)->generator;
    struct text_pool texts = {0};
    const nanos interval = interval_of(generator);
    struct plot *plot = data;
    plot->design = designs[index];
    (void)snprintf(probe->name, sizeof probe->name, "a restore of older state");
    probe->remedy_or_null =
        "a restored job reuses the numbers of checkpoints and batches for other rows; skip a "
        "commit "
        "only by an id that never comes again, or refuse to start from older state";
    (void)snprintf(probe->preferred,
                   sizeof probe->preferred,
                   "$plan=requests engine.source.pace=arrivals faults.kinds=crash,restore "
                   "faults.caps.crash=1 faults.caps.restore=1 %s "
                   "engine.record_interval=%" PRIu64 "ns engine.restart.delay=%" PRIu64
                   "ns budgets.safety=%" PRIu64 "ns",
                   is_whole_job(generator)
                       ? worker_rules_rows(&texts, worker_terms_of(generator->settings.sink), 24, 2)
                       : "workload.records=24 engine.burst=2",
                   interval / 20 * 11,
                   DOWNTIME_INTERVALS * interval,
                   HOURS(1) + 16 * interval);
    (void)snprintf(probe->forced,
                   sizeof probe->forced,
                   "engine.older_restores=true engine.checkpoint.retained=3 oracles=at-least-once");
    text_pool_fini(&texts);
}

static uint32_t completed_checkpoints(const struct world *world)
{
    uint32_t count = world->kind_counts[HOST_CHECKPOINT_COMPLETED];
    for (uint32_t i = 0; flink_job_exists(world) && i < world->journal->count; i++) {
        const struct journal_entry *entry = journal_at(world->journal, i);
        count += entry->kind == HOST_FLINK_JOB && entry->code == FLINK_JOB_CHECKPOINT_COMPLETES;
    }
    return count;
}

/* The crash waits for the next row, so that the commit of the latest checkpoint is over. */
static uint32_t choose(void *data, const struct stage_draw *draw)
{
    struct plot *plot = data;
    const struct world *world = draw->world_or_null;
    if (world == NULL) {
        return 0;
    }
    if (plot->has_crashed) {
        return plot->design.goes_back ? script_outcome(draw->site, draw->mask, "older") : 0;
    }
    const uint32_t rows = world->kind_counts[HOST_RECORD];
    if (completed_checkpoints(world) < plot->design.checkpoints) {
        plot->rows_at_checkpoint = rows;
        return 0;
    }
    const char *crash = !flink_job_exists(world) ? "all_short"
                        : plot->design.goes_back ? "older"
                                                 : "killed";
    const uint32_t outcome =
        rows > plot->rows_at_checkpoint ? script_outcome(draw->site, draw->mask, crash) : 0;
    plot->has_crashed = outcome != 0;
    return outcome;
}

static bool take(void *context, uint64_t index, const struct stage_outcome *outcome)
{
    struct experiment *experiment = context;
    const bool has_finished = outcome->refusal_or_null == NULL && outcome->end == RUN_END_COMPLETE;
    if (!designs[index].goes_back) {
        experiment->has_failed_control = outcome->verdict == RUN_VIOLATION;
        return false;
    }
    const bool counts = has_finished && !experiment->has_failed_control;
    experiment->has_judged |= counts && ((const struct plot *)outcome->data)->has_crashed;
    return counts;
}

/* Kafka Connect and other workers keep no state that could be restored, and an upgrade has its own restore. */
static bool applies(const struct generator *generator)
{
    const struct job_config *job = &generator->simplest->config.job;
    const struct hosted_type *type = hosted_type_of(job->sink);
    if (job->is_worker) {
        return is_whole_job(generator) && interval_of(generator) > 0;
    }
    return job->checkpointing && !job->facts.batch &&
           (type == NULL || (!type->can->has_group && !type->is_upgrade));
}

enum status older_state_run(struct stages *stages, bool *is_unjudged)
{
    struct generator *generator = stages->generator;
    const struct options *options = generator->session->options;
    if (!stages_include_all(options) || options->given[OPTION_QUICK] || options->shard.index != 1 ||
        stages->summary->finding_count > 0 || stages_are_over(stages) || !applies(generator) ||
        settings_at(&generator->settings, "oracles")->pinned) {
        return STATUS_OK;
    }
    struct experiment experiment = {.generator = generator};
    const enum status status = stage_run(stages,
                                         &(struct stage_batch){.title = "older state",
                                                               .count = ARRAY_COUNT(designs),
                                                               .data_size = sizeof(struct plot),
                                                               .context = &experiment,
                                                               .describe = describe,
                                                               .choose = choose,
                                                               .take = take});
    *is_unjudged = !experiment.has_judged;
    return status;
}
