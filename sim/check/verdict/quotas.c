#include "sim/check/verdict/quotas.h"

#include "models/bigquery/bigquery.h"
#include "models/bigquery/usage.h"
#include "models/wire/served.h"
#include "reports/findings.h"
#include "reports/matrix.h"
#include "scenarios/read/contracts/descriptor.h"
#include "scenarios/read/contracts/type.h"
#include "sim/check/generator/pace.h"
#include "sim/check/plan/plan.h"
#include "sim/check/windows/words.h"
#include "sim/sweep/accepted.h"

#include <inttypes.h>
#include <string.h>

#define FINDING          "stall/quota"
#define INTERVAL         "engine.checkpoint.interval"
#define INTERVAL_DEFAULT MINUTES(1) /* longer than a job takes */
#define INTERVAL_MAX     HOURS(1)   /* which keeps a run within a day */
#define INTERVALS_SHORT  4u
#define INTERVALS_LONG   12u

struct sample {
    struct bigquery_usage usage;
    nanos length;
};

struct meter {
    nanos interval;
    uint32_t subtasks;
    bool has_failed;
    struct sample samples[2]; /* short, long */
};

/* What a job uses of one quota in its period. */
struct rate {
    struct bigquery_use quota;
    uint64_t with_one; /* subtask */
    uint64_t per_further;
};

/* Each subtask gets one row in each interval, so a sink that batches by size uses at least this much. */
static void describe(void *context, uint64_t index, struct probe *probe, void *data)
{
    (void)data;
    const struct meter *meter = context;
    (void)snprintf(probe->name, sizeof probe->name, "the use of quotas");
    (void)snprintf(probe->forced,
                   sizeof probe->forced,
                   "faults.kinds=service,reading engine.sources=- workload.splits=- "
                   "engine.routing=round_robin engine.restart.region=- "
                   "engine.checkpoint.min_pause=- engine.subtasks=%" PRIu32 " engine.burst=%" PRIu32
                   " workload.records=%" PRIu32 " engine.record_interval=%" PRIu64 "ns " INTERVAL
                   "=%" PRIu64 "ns",
                   meter->subtasks,
                   meter->subtasks,
                   meter->subtasks * (index == 0 ? INTERVALS_SHORT : INTERVALS_LONG),
                   meter->interval,
                   meter->interval);
}

static void observe(void *data, struct reproducer *reproducer)
{
    const struct world *world = reproducer_world(reproducer);
    *(struct sample *)data = (struct sample){bigquery_usage_of(world), world_now(world)};
}

static bool take(void *context, uint64_t index, const struct stage_outcome *outcome)
{
    struct meter *meter = context;
    if (outcome->refusal_or_null != NULL || outcome->is_lost || outcome->end != RUN_END_COMPLETE) {
        meter->has_failed = true;
    } else {
        meter->samples[index] = *(const struct sample *)outcome->data;
    }
    return false;
}

static enum status measure(struct stages *stages, struct meter *meter)
{
    return stage_run(stages,
                     &(struct stage_batch){.title = "quotas",
                                           .count = ARRAY_COUNT(meter->samples),
                                           .data_size = sizeof(struct sample),
                                           .context = meter,
                                           .describe = describe,
                                           .observe = observe,
                                           .take = take});
}

/* A sink that waits for its jobs may take longer than the intervals. */
static uint64_t use_per_period(const struct meter *meter, uint32_t quota)
{
    const struct bigquery_use *first = &meter->samples[0].usage.quotas[quota];
    const struct bigquery_use *second = &meter->samples[1].usage.quotas[quota];
    const nanos planned = (INTERVALS_LONG - INTERVALS_SHORT) * meter->interval;
    const nanos taken = nanos_sub(meter->samples[1].length, meter->samples[0].length);
    const nanos length = taken > planned + meter->interval ? taken : planned;
    return meter->has_failed || second->used <= first->used
               ? 0
               : nanos_mul(second->period, second->used - first->used) / length;
}

static uint64_t use_of(const struct rate *rate, uint64_t subtasks)
{
    return rate->with_one + rate->per_further * (subtasks - 1);
}

static struct rate tightest(const struct meter *one, const struct meter *two, uint64_t subtasks)
{
    struct rate worst = {.quota.allowed = 1};
    for (uint32_t i = 0; i < BIGQUERY_QUOTA_COUNT; i++) {
        const uint64_t with_one = use_per_period(one, i);
        const uint64_t with_two = use_per_period(two, i);
        const struct rate rate = {one->samples[1].usage.quotas[i],
                                  with_one,
                                  with_two > with_one ? with_two - with_one : 0};
        if (use_of(&rate, subtasks) * worst.quota.allowed >
            use_of(&worst, subtasks) * rate.quota.allowed) {
            worst = rate;
        }
    }
    return worst;
}

static const char *grouped(struct text_pool *texts, uint64_t number)
{
    char *text = text_memory(texts, REPORT_NUMBER_SIZE, 1);
    report_number(number, text);
    return text;
}

static struct quota_projection
project(struct generator *generator, const struct meter *one, const struct meter *two)
{
    struct text_pool *texts = &generator->session->texts;
    const struct settings *settings = &generator->settings;
    const bool is_users = settings_at(settings, INTERVAL)->pinned;
    const nanos interval = is_users ? pace_period(settings) : one->interval;
    const uint64_t subtasks = settings_at(settings, "engine.subtasks")->initial.number;
    const struct rate rate = tightest(one, two, subtasks);
    const uint64_t use = nanos_mul(one->interval, use_of(&rate, subtasks)) / interval;
    const uint64_t allowed = rate.quota.allowed;
    const char *text = text_format(
        texts,
        "with %s every %s and %" PRIu64
        " subtask%s, the sink needs %s %s %s, and BigQuery allows %s",
        hosted_type_of(settings->sink)->can->has_group ? "an offset commit" : "a checkpoint",
        window_duration_text(texts, interval),
        subtasks,
        subtasks == 1 ? "" : "s",
        grouped(texts, use),
        rate.quota.what,
        rate.quota.period == DAYS(1) ? "a day" : "an hour",
        grouped(texts, allowed));
    if (use > allowed) {
        text = text_format(texts,
                           "%s; that runs out after %s",
                           text,
                           window_duration_text(texts, rate.quota.period / use * allowed));
    } else if (rate.per_further > 0) {
        const uint64_t room =
            nanos_mul(interval, allowed - use) / nanos_mul(one->interval, rate.per_further);
        text = text_format(
            texts, "%s; %s subtasks would need more", text, grouped(texts, subtasks + room + 1));
    }
    return (struct quota_projection){text, is_users && use > allowed};
}

static bool is_wanted(const struct generator *generator)
{
    const struct settings *settings = &generator->settings;
    const struct hosted_type *type = hosted_type_of(settings->sink);
    return type != NULL && engine_descriptor_of(settings->sink)->has_contract &&
           type->served->model == &bigquery_model && pace_period(settings) > 0 &&
           (stages_include_all(generator->session->options) ||
            settings_at(settings, INTERVAL)->pinned);
}

enum status quotas_project(struct stages *stages, struct quota_projection *projection)
{
    struct generator *generator = stages->generator;
    if (!is_wanted(generator) || stages_are_over(stages)) {
        return STATUS_OK;
    }
    const nanos period = settings_at(&generator->settings, INTERVAL)->pinned
                             ? pace_period(&generator->settings)
                             : INTERVAL_DEFAULT;
    struct meter one = {.interval = period < INTERVAL_MAX ? period : INTERVAL_MAX, .subtasks = 1};
    struct meter two = {.interval = one.interval, .subtasks = 2};
    enum status status = measure(stages, &one);
    if (status == STATUS_OK && one.has_failed) {
        projection->text_or_null = "quotas were not projected, because a steady run did not finish";
    } else if (status == STATUS_OK && tightest(&one, &two, 1).with_one > 0) {
        status = measure(stages, &two);
        *projection = project(generator, &one, &two);
    }
    return status;
}

void quotas_judge(struct text_pool *texts,
                  struct quota_projection projection,
                  struct report_run *run)
{
    static const char *const oracles[] = {REPORT_ORACLE_PLAN};
    if (!projection.runs_out) {
        return;
    }
    plan_add_finding(texts,
                     run,
                     &(struct report_violation){
                         .is_of_plan = true,
                         .oracles = oracles,
                         .oracle_count = 1,
                         .subject = "job",
                         .tape = "",
                         .decisive = "",
                         .command = "",
                         .run_or_null = "a steady run without faults",
                         .message = projection.text_or_null,
                         .cause_or_null = FINDING,
                         .severity = SEVERITY_STALL,
                         .summary = {.title = "the sink uses up a quota of BigQuery",
                                     .remedy = "lengthen the interval, or use fewer subtasks"},
                         .accept_or_null = FINDING "  " ACCEPTED_NO_REASON});
}

void quotas_report(struct text_pool *texts,
                   struct quota_projection projection,
                   struct report_scope *scope)
{
    if (!projection.runs_out && projection.text_or_null != NULL) {
        struct report_count *notes = text_memory(texts, scope->note_count + 1, sizeof *notes);
        memcpy(notes, scope->notes, scope->note_count * sizeof *notes);
        notes[scope->note_count++] = (struct report_count){.name = projection.text_or_null};
        scope->notes = notes;
    }
}
