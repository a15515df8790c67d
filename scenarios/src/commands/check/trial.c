#include "scenarios/src/commands/check/trial.h"

#include "reports/text.h"
#include "scenarios/src/base/interrupt.h"
#include "scenarios/src/commands/check/findings.h"
#include "scenarios/src/commands/check/hosted.h"
#include "scenarios/src/commands/check/optional_field.h"
#include "scenarios/src/commands/check/survey.h"
#include "scenarios/src/run/output.h"
#include "scenarios/src/run/sweep/inputs.h"

#include <inttypes.h>
#include <stdlib.h>

#define SEEDS_DEFAULT 20000u

struct seed_range trial_seeds(const struct generator *generator, uint32_t fraction)
{
    const struct session *session = generator->session;
    const uint32_t count = session->hosted_or_null != NULL ? HOSTED_SEEDS_DEFAULT : SEEDS_DEFAULT;
    return options_seeds(session->options, count / fraction);
}

/* Which faults and coverage points a sink can meet is not known, so they are counted but not required.
 * The points are reported for a sink without a retry budget: they show its needless restarts. */
static void judge(struct generator *generator, const struct sweep *sweep, struct report_run *run)
{
    struct summary_demand demand = summary_demand_of(generator->simplest, &sweep->marks);
    demand.kinds = (UINT32_C(1) << FAULT_KIND_COUNT) - 2;
    demand.optional_kinds = demand.kinds;
    if (generator->simplest->config.facts.absorbed_attempts > 1) {
        demand.scenario_or_null = NULL;
    }
    /* A sink that rejects every record, or always stops for a declared reason, breaks no oracle. */
    if (sweep->summary.behaviour.runs[MARK_JUDGE_EFFECT] == 0) {
        run->doubt_or_null = "a run in which a record reaches the destination";
    }
    summary_judge(&sweep->summary, &demand, &generator->session->texts, run);
}

/* A pipe cannot be read again, so its records count as they were read. */
static const char *fingerprint(struct generator *generator)
{
    struct session *session = generator->session;
    const char *inputs = inputs_of(session, generator->simplest);
    return generator->records.file.count == 0 || inputs_file_digest(session->options->records) != 0
               ? inputs
               : text_format(&session->texts,
                             "%s rows=%016" PRIx64,
                             inputs,
                             user_records_digest(&generator->records));
}

/* The pilot counts as part of the sweep if the sweep begins with just those seeds. */
static enum err
run_steered(struct generator *generator, const struct sweep_options *plan, struct sweep *sweep)
{
    const bool is_part = plan->seeds.first == 1 && plan->shard.count == 1;
    struct sweep_options part = *plan;
    part.seeds = (struct seed_range){1, STEERING_PILOT_SEEDS};
    if (!is_part) {
        part.shard = (struct shard){.index = 1, .count = 1};
        part.duration = 0;
        part.stop_oracles = UINT64_C(1) << SUMMARY_ORACLE_HANG;
        part.patience = 0;
        part.progress_or_null = NULL;
    }
    struct sweep *pilot = memory_take(sizeof *pilot);
    enum err error = sweep_run(&part, pilot);
    const nanos spent = MS(pilot->elapsed_ms);
    const bool is_over = pilot->seeds_taken < STEERING_PILOT_SEEDS ||
                         summary_breaks(&pilot->summary, plan->stop_oracles) ||
                         (plan->duration > 0 && spent >= plan->duration);
    if (error != ERR_OK || (is_part && is_over)) {
        *sweep = *pilot;
        free(pilot);
        return error;
    }
    generator_steer(generator, &pilot->summary.behaviour);
    part = *plan;
    if (is_part) {
        part.seeds.first = STEERING_PILOT_SEEDS + 1;
        part.duration -= plan->duration > 0 ? spent : 0;
        part.done_before = STEERING_PILOT_SEEDS;
        part.before_or_null = &pilot->summary;
    }
    error = sweep_run(&part, sweep);
    if (is_part) {
        sweep->last_seed = sweep->seeds_taken > 0 ? sweep->last_seed : pilot->last_seed;
        sweep->seeds_taken += pilot->seeds_taken;
        sweep->elapsed_ms += pilot->elapsed_ms;
    }
    free(pilot);
    return error;
}

enum status trial_run(struct generator *generator,
                      struct seed_range seeds,
                      struct trial_end end,
                      struct sweep *sweep,
                      struct report_run *run)
{
    const struct options *options = generator->session->options;
    struct progress progress;
    /* A hosted sink has fewer runs in all than a pilot takes. */
    const bool steers = seeds.last > STEERING_PILOT_SEEDS && generator->focus_or_null == NULL &&
                        generator->session->hosted_or_null == NULL && !end.skips_seeds;
    const struct summary *probes = generator->stages.summary;
    const struct sweep_options plan = {
        .scenario = generator->simplest,
        .scenario_of = optional_field_scenario_of,
        .tally = survey_tally,
        .conclude = generator->shrunk_or_null != NULL ? findings_shrink_early : NULL,
        .context = generator,
        .seeds = seeds,
        .shard = options->shard,
        .jobs = options->jobs,
        .duration = options->duration,
        .ends_on_time = generator->session->hosted_or_null != NULL,
        .hang_after = options->hang_after,
        .stop_oracles = end.stop_oracles,
        .accepted_or_null = &generator->accepted,
        .patience = end.patience,
        .before_or_null = steers ? NULL : probes, /* they must not change what the pilot learns */
        .skips_seeds = end.skips_seeds,
        .crew_or_null = generator->stages.crew_or_null,
        .progress_or_null = &progress,
    };
    const uint64_t count = shard_seed_count(plan.shard, plan.seeds);
    progress_start(&progress, generator->name, plan.duration > 0 ? 0 : count);
    interrupt_catch();
    const enum err error = steers ? run_steered(generator, &plan, sweep) : sweep_run(&plan, sweep);
    progress_end(&progress);
    if (steers && probes != NULL) {
        struct summary *all = memory_take(sizeof *all);
        *all = *probes;
        summary_join(all, &sweep->summary);
        sweep->summary = *all;
        free(all);
    }
    optional_field_after_sweep(generator);
    if (error != ERR_OK) {
        complain("check: %s", error == ERR_LIMIT ? "no memory for a run" : "no processes");
        return STATUS_INTERNAL;
    }
    const struct seed_range taken = {
        plan.seeds.first, sweep->seeds_taken < count ? sweep->last_seed : plan.seeds.last};
    trial_record(generator,
                 sweep,
                 end.skips_seeds ? "none"
                                 : text_format(&generator->session->texts,
                                               "%" PRIu64 "-%" PRIu64,
                                               taken.first,
                                               taken.last),
                 run);
    return STATUS_OK;
}

static void
list_accepted(struct generator *generator, const struct summary *summary, struct report_run *run)
{
    const struct accepted *accepted = &generator->accepted;
    struct report_accepted *list =
        text_memory(&generator->session->texts, accepted->count + 1, sizeof *list);
    for (uint32_t i = 0; i < accepted->count; i++) {
        list[i] = (struct report_accepted){
            .cause = accepted->entries[i].cause,
            .reason = accepted->entries[i].reason,
            .runs = summary->accepted[i].runs,
            .first_seed = summary->accepted[i].first_seed,
            .triggers_or_null =
                triggers_text_or_null(&generator->session->texts, &summary->accepted[i].triggers),
            .is_narrow = accepted->entries[i].triggers[0] != '\0',
        };
        if (list[i].runs == 0 && generator->saved_or_null != NULL) {
            list[i].first_seed = generator->saved_or_null->accepted[i].first_seed;
        }
    }
    run->accepted = list;
    run->accepted_count = accepted->count;
}

/* A run that used most of the time may be one that never ends. */
static void
note_abandoned(struct generator *generator, const struct sweep *sweep, struct report_run *run)
{
    struct text_pool *texts = &generator->session->texts;
    const char *text =
        text_format(texts,
                    "a result of seed %" PRIu64 ", which --for stopped after %" PRIu64
                    " s; --seeds %" PRIu64 " runs it to its end",
                    sweep->abandoned_seed,
                    sweep->abandoned_ms / 1000,
                    sweep->abandoned_seed);
    if (run->verdict != REPORT_FAILS && 2 * sweep->abandoned_ms > sweep->elapsed_ms) {
        summary_doubt(run, texts, text);
    } else {
        generator->remarks =
            text_format(texts, "%sthe verdict lacks %s\n", generator->remarks, text);
    }
}

void trial_record(struct generator *generator,
                  const struct sweep *sweep,
                  const char *seeds,
                  struct report_run *run)
{
    const struct options *options = generator->session->options;
    *run = (struct report_run){
        .scenario = generator->name,
        .file = "",
        .profile =
            profile_name(options->given[OPTION_PROFILE] ? options->profile : PROFILE_OBSERVED),
        .inputs_or_null = fingerprint(generator),
        .seeds = seeds,
        .elapsed_ms = sweep->elapsed_ms,
        .runs_per_s = rate_per_second(sweep->summary.runs, sweep->elapsed_ms),
        .events_per_s = rate_per_second(sweep->summary.events, sweep->elapsed_ms),
        .shard_index = options->shard.index,
        .shard_count = options->shard.count,
    };
    judge(generator, sweep, run);
    if (sweep->abandoned > 0) {
        note_abandoned(generator, sweep, run);
    }
    survey_fill(generator, &sweep->summary, run);
    list_accepted(generator, &sweep->summary, run);
}
