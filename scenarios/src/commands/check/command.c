/* check: test the guarantee that a sink declares, on generated scenarios. */
#include "scenarios/src/run/command.h"

#include "reports/text.h"
#include "scenarios/src/base/files.h"
#include "scenarios/src/base/interrupt.h"
#include "scenarios/src/commands/check/findings.h"
#include "scenarios/src/commands/check/hosted.h"
#include "scenarios/src/commands/check/survey.h"
#include "scenarios/src/run/output.h"
#include "scenarios/src/run/sweep/baseline.h"
#include "scenarios/src/run/sweep/inputs.h"
#include "scenarios/src/run/sweep/run_reports.h"
#include "scenarios/src/run/sweep/sweep.h"
#include "scenarios/src/setup/services/catalogue.h"

#include <inttypes.h>
#include <string.h>

#define SEEDS_DEFAULT 20000u
#define OUT_DEFAULT   "sinkproof-failures"

/* The first failure is enough, unless the user chose the budget or may compare or merge results. */
static uint64_t stop_oracles_of(const struct options *options)
{
    const bool is_whole = options->given[OPTION_SEEDS] || options->given[OPTION_FOR] ||
                          options->given[OPTION_SHARD] || options->given[OPTION_JSON] ||
                          options->given[OPTION_BASELINE] || options->given[OPTION_STOP_AT];
    return is_whole ? summary_stop_oracles(options->stop_at) : SUMMARY_ORACLES_ALL;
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

static enum status
sweep_seeds(struct generator *generator, struct sweep *sweep, struct report_run *run)
{
    const struct options *options = generator->session->options;
    struct progress progress;
    const struct sweep_options plan = {
        .scenario = generator->simplest,
        .scenario_of = generator_scenario_of,
        .context = generator,
        .seeds = options_seeds(options,
                               generator->session->hosted_or_null != NULL ? HOSTED_SEEDS_DEFAULT
                                                                          : SEEDS_DEFAULT),
        .shard = options->shard,
        .jobs = options->jobs,
        .duration = options->duration,
        .hang_after = options->hang_after,
        .stop_oracles = stop_oracles_of(options),
        .progress_or_null = &progress,
    };
    const uint64_t count = shard_seed_count(plan.shard, plan.seeds);
    progress_start(&progress, generator->name, plan.duration > 0 ? 0 : count);
    interrupt_catch();
    hosted_before_sweep(generator, count);
    const enum err error = sweep_run(&plan, sweep);
    progress_end(&progress);
    if (error != ERR_OK) {
        complain("check: %s", error == ERR_LIMIT ? "no memory for a run" : "no processes");
        return STATUS_INTERNAL;
    }
    const struct seed_range taken = {
        plan.seeds.first, sweep->seeds_taken < count ? sweep->last_seed : plan.seeds.last};
    *run = (struct report_run){
        .scenario = generator->name,
        .file = "",
        .profile =
            profile_name(options->given[OPTION_PROFILE] ? options->profile : PROFILE_OBSERVED),
        .inputs_or_null = inputs_of(generator->session, generator->simplest),
        .seeds = text_format(
            &generator->session->texts, "%" PRIu64 "-%" PRIu64, taken.first, taken.last),
        .elapsed_ms = sweep->elapsed_ms,
        .runs_per_s = rate_per_second(sweep->summary.runs, sweep->elapsed_ms),
        .events_per_s = rate_per_second(sweep->summary.events, sweep->elapsed_ms),
        .shard_index = plan.shard.index,
        .shard_count = plan.shard.count,
    };
    judge(generator, sweep, run);
    survey_oracles(generator, taken, run);
    return STATUS_OK;
}

static enum status check(struct generator *generator, struct baseline *baseline_or_null)
{
    struct session *session = generator->session;
    struct sweep *sweep = text_memory(&session->texts, 1, sizeof *sweep);
    struct report_run run;
    survey_print_scope(generator, stdout);
    enum status status = sweep_seeds(generator, sweep, &run);
    if (status != STATUS_OK) {
        return status;
    }
    const char *hosted_notes = "";
    const enum status repeated = hosted_after_sweep(generator, &run, &hosted_notes);
    status = findings_collect(generator, &sweep->summary, &run);
    if (status == STATUS_NONDETERMINISM) {
        hosted_print_unrepeated(generator, stdout);
    }
    status = status_worse(status, repeated);
    if (session->hosted_or_null == NULL && session_sink(session) != NULL &&
        !interrupt_is_pending() &&
        !summary_breaks(&sweep->summary, UINT64_C(1) << SUMMARY_ORACLE_HANG)) {
        status = status_worse(status, findings_check_determinism(generator, &run));
    }
    if (run.limited > 0) {
        const char *path = findings_save_seed(generator, sweep->summary.limit_seed);
        run.limit =
            path == NULL ? run.limit : text_format(&session->texts, "%s (%s)", run.limit, path);
    }
    const struct report_baseline *compared = NULL;
    if (baseline_or_null != NULL) {
        baseline_compare(baseline_or_null, NULL, &run);
        compared = baseline_record(baseline_or_null);
    }
    report_text_run(stdout, &run, output_style());
    if (run.verdict == REPORT_HOLDS) {
        survey_print_judged(&run, stdout);
    }
    (void)fputs(hosted_notes, stdout);
    if (compared != NULL) {
        report_text_baseline(stdout, compared);
    }
    status = status_worse(status, compared == NULL ? summary_status(&run) : baseline_status(&run));
    return status_worse(status, run_reports_write(session, &run, 1, compared));
}

static enum status check_sink(struct session *session, const struct sink_type *sink)
{
    struct baseline *baseline = NULL;
    struct generator generator;
    enum status status = generator_open(&generator, session, sink);
    session->flink_overlay = (struct bytes){0}; /* saved scenarios contain these settings */
    if (status == STATUS_OK) {
        status = run_reports_check(session->options);
    }
    if (status == STATUS_OK && session->options->baseline != NULL) {
        status = baseline_read(session, session->options->baseline, &baseline);
    }
    if (status == STATUS_OK) {
        status = check(&generator, baseline);
    }
    generator_close(&generator);
    return status;
}

enum status command_check(const struct options *options)
{
    const char *name = options->arguments[0];
    const bool is_hosted = hosted_is_named(options, name);
    const struct sink_type *built_in = is_hosted ? NULL : catalogue_sink(bytes_of_text(name));
    if (built_in == NULL && !is_hosted && strpbrk(name, "/.") == NULL && !file_exists(name)) {
        complain("check: \"%s\": no such sink; allowed: a name of sinkproof list sinks, the "
                 "path of a plugin or Python file, or a Java class with --classpath",
                 name);
        return STATUS_USAGE;
    }
    struct options own = *options;
    own.sink = built_in == NULL ? name : NULL;
    own.out = options->out != NULL ? options->out : OUT_DEFAULT;
    struct session session;
    enum status status = session_open(&session, &own);
    own.flink_config = NULL; /* keeps it out of the replay commands */
    if (status == STATUS_OK) {
        status = check_sink(&session, built_in != NULL ? built_in : session_sink(&session));
    }
    session_close(&session);
    return status;
}
