/* check: test the guarantee that a sink declares, on generated scenarios. */
#include "scenarios/src/run/command.h"

#include "reports/text.h"
#include "scenarios/src/base/files.h"
#include "scenarios/src/base/interrupt.h"
#include "scenarios/src/commands/check/checklist/checklist.h"
#include "scenarios/src/commands/check/each.h"
#include "scenarios/src/commands/check/findings.h"
#include "scenarios/src/commands/check/fit.h"
#include "scenarios/src/commands/check/hosted.h"
#include "scenarios/src/commands/check/minimize.h"
#include "scenarios/src/commands/check/plan/plan.h"
#include "scenarios/src/commands/check/scope.h"
#include "scenarios/src/commands/check/sql_job.h"
#include "scenarios/src/commands/check/stage.h"
#include "scenarios/src/commands/check/subject.h"
#include "scenarios/src/commands/check/survey.h"
#include "scenarios/src/commands/check/trial.h"
#include "scenarios/src/commands/check/windows/stage.h"
#include "scenarios/src/run/hosted/sql.h"
#include "scenarios/src/run/output.h"
#include "scenarios/src/run/sweep/baseline.h"
#include "scenarios/src/run/sweep/result_page.h"
#include "scenarios/src/run/sweep/run_reports.h"
#include "scenarios/src/run/sweep/time_budget.h"

#include <inttypes.h>
#include <stdlib.h>

#define PATIENCE_FRACTION 2u /* of the budget, without a new finding */

/* A check that fails may end early, unless the user chose the budget or may compare or merge results. */
static bool is_whole(const struct options *options)
{
    return options->given[OPTION_SEEDS] || options->given[OPTION_FOR] ||
           options->given[OPTION_SHARD] || options->given[OPTION_JSON] ||
           options->given[OPTION_BASELINE] || options->given[OPTION_STOP_AT] ||
           options->given[OPTION_COVERAGE];
}

static struct trial_end end_of(const struct options *options, struct seed_range seeds)
{
    if (is_whole(options)) {
        return (struct trial_end){.stop_oracles = summary_stop_oracles(options->stop_at)};
    }
    return (struct trial_end){.stop_oracles = UINT64_C(1) << SUMMARY_ORACLE_HANG,
                              .patience = (seeds.last - seeds.first + 1) / PATIENCE_FRACTION};
}

static void print_result(const struct generator *generator,
                         const struct summary *summary,
                         const struct report_run *run,
                         const char *hosted_notes)
{
    const bool is_verbose = generator->session->options->given[OPTION_VERBOSE];
    report_text_check(stdout, run, output_style(), is_verbose);
    if (is_verbose || run->verdict != REPORT_HOLDS) {
        (void)fputs(generator->breaches, stdout);
        survey_print_counts(generator, summary, run, stdout);
        (void)fputs(hosted_notes, stdout);
    }
    if (is_verbose) {
        for (size_t i = 0; i < run->scope_or_null->caution_count; i++) {
            (void)printf("  caution: %s\n", run->scope_or_null->cautions[i]);
        }
        survey_print_scope(generator, stdout);
    }
}

/* What the review of a sweep leaves for the report. */
struct remarks {
    const char *hosted_notes;
    bool is_unrepeated; /* some runs did not repeat, beside a finding that did */
};

/* What a sweep that has ended found. */
static enum status examine(struct generator *generator,
                           const struct summary *summary,
                           struct report_run *run,
                           struct remarks *remarks)
{
    struct session *session = generator->session;
    const enum status repeated = hosted_after_sweep(generator, run, &remarks->hosted_notes);
    uint32_t shown = 0;
    enum status status = findings_collect(generator, summary, run, &shown);
    if (status == STATUS_NONDETERMINISM) {
        hosted_print_unrepeated(generator, stdout);
    }
    /* A finding that was shown again stands, whatever the repeats of other runs say. */
    const enum status both[] = {status, repeated};
    status = STATUS_OK;
    for (size_t i = 0; i < ARRAY_COUNT(both); i++) {
        if (both[i] == STATUS_NONDETERMINISM && shown > 0) {
            run->verdict = REPORT_FAILS;
            remarks->is_unrepeated = true;
        } else {
            status = status_worse(status, both[i]);
        }
    }
    if (session->hosted_or_null == NULL && session_sink(session) != NULL &&
        !interrupt_is_pending() && !summary_breaks(summary, UINT64_C(1) << SUMMARY_ORACLE_HANG)) {
        status = status_worse(status, findings_check_determinism(generator, run));
    }
    if (run->limited > 0) {
        const char *path = findings_save_seed(generator, summary->limit_seed);
        run->limit =
            path == NULL ? run->limit : text_format(&session->texts, "%s (%s)", run->limit, path);
    }
    return status;
}

/* The stages before the seeds, in order. Another status than STATUS_OK ends the check without a report. */
static enum status run_stages(struct generator *generator)
{
    static enum status (*const stages[])(struct generator * generator) = {
        stages_open,
        plan_announce,
        fit_stage,
        checklist_run,
        windows_stage,
    };
    enum status status = STATUS_OK;
    for (size_t i = 0; i < ARRAY_COUNT(stages) && status == STATUS_OK; i++) {
        status = stages[i](generator);
    }
    return status;
}

static enum status run_all(struct generator *generator,
                           struct sweep *sweep,
                           struct report_run *run,
                           struct remarks *remarks)
{
    const struct options *options = generator->session->options;
    const struct seed_range seeds = trial_seeds(generator, 1);
    hosted_before_sweep(generator, shard_seed_count(options->shard, seeds));
    minimize_reserve(generator);
    enum status status = run_stages(generator);
    if (status == STATUS_OK) {
        struct trial_end end = end_of(options, seeds);
        end.skips_seeds = !stages_include_seeds(options) ||
                          summary_breaks(generator->stages.summary, end.stop_oracles);
        status = trial_run(generator, seeds, end, sweep, run);
    }
    if (status == STATUS_OK && generator->stages.failed_trial_or_null != NULL &&
        sweep->summary.finding_count == 0) {
        *generator->stages.summary = sweep->summary;
        stages_restart_workers(generator);
        status = fit_count_failure(generator);
        sweep->summary = *generator->stages.summary;
        trial_record(generator, sweep, run->seeds, run);
    }
    if (status == STATUS_OK) {
        status = examine(generator, &sweep->summary, run, remarks);
    }
    stages_close(generator);
    minimize_release(generator);
    return status;
}

/* Leaves run->scenario NULL if no run could be made. */
static enum status search(struct generator *generator,
                          struct saved *saved,
                          struct sweep *sweep,
                          struct report_run *run,
                          struct remarks *remarks)
{
    struct session *session = generator->session;
    const struct options *options = session->options;
    enum status status = saved_replay(generator, saved);
    if (options->baseline == NULL &&
        summary_breaks(&saved->summary, summary_stop_oracles(options->stop_at))) {
        const uint64_t seed = saved->violations[0].seed;
        sweep->summary = saved->summary;
        trial_record(generator,
                     sweep,
                     text_format(&session->texts, "%" PRIu64 "-%" PRIu64, seed, seed),
                     run);
    } else {
        const enum status searched = run_all(generator, sweep, run, remarks);
        status = run->scenario == NULL ? searched : status_worse(status, searched);
    }
    saved_join(&session->texts, saved, run);
    findings_finish(generator, &sweep->summary, run);
    return status;
}

static enum status check(struct generator *generator,
                         struct baseline *baseline_or_null,
                         struct sql_outcome *outcome_or_null)
{
    struct session *session = generator->session;
    struct sweep *sweep = text_memory(&session->texts, 1, sizeof *sweep);
    struct saved *saved = text_memory(&session->texts, 1, sizeof *saved);
    struct report_run run = {0};
    struct remarks remarks = {.hosted_notes = ""};
    enum status status = search(generator, saved, sweep, &run, &remarks);
    if (run.scenario == NULL) {
        return status;
    }
    plan_report(generator, &run);
    const struct report_baseline *compared = NULL;
    if (baseline_or_null != NULL) {
        baseline_compare(baseline_or_null, NULL, &run);
        compared = baseline_record(baseline_or_null);
    }
    struct report_scope *scope = scope_of(generator, &sweep->summary, &run);
    windows_conclude(generator, &run, scope);
    scope_add_saved(&session->texts, scope, saved);
    /* Shards that are inconclusive alone may hold together. */
    const bool may_hold =
        run.verdict == REPORT_HOLDS || (run.shard_count > 1 && run.violating == run.accepted_runs);
    if (may_hold || session->options->coverage != NULL) {
        status = status_worse(status, scope_add_never_ran(session, scope));
    }
    run.scope_or_null = scope;
    print_result(generator, &sweep->summary, &run, remarks.hosted_notes);
    if (outcome_or_null != NULL) {
        sql_job_keep(outcome_or_null, session, &run);
    }
    if (compared != NULL) {
        report_text_baseline(stdout, compared);
    }
    const enum status verdict = compared == NULL ? summary_status(&run) : baseline_status(&run);
    /* If the baseline knows all findings, a run that did not repeat may hide a new one. */
    status = status_worse(
        status, verdict == STATUS_OK && remarks.is_unrepeated ? STATUS_NONDETERMINISM : verdict);
    if (generator_lifts_each(generator) && status == STATUS_OK) {
        status = each_lift(generator, &run);
    }
    status = status_worse(status, result_page_write(session, &run));
    return status_worse(status, run_reports_write(session, &run, 1, compared));
}

static enum status check_outputs(struct session *session)
{
    const struct options *options = session->options;
    const char *problem =
        options->coverage == NULL                  ? NULL
        : session->hosted_or_null == NULL          ? "allowed only for a Java, SQL or Python sink"
        : options->given[OPTION_NO_COVERAGE]       ? "not allowed with --no-coverage"
        : folder_make(options->coverage) != ERR_OK ? "the folder cannot be created"
                                                   : NULL;
    if (problem != NULL) {
        complain("--coverage \"%s\": %s", options->coverage, problem);
        return STATUS_USAGE;
    }
    const enum status status = result_page_check(session);
    return status == STATUS_OK ? run_reports_check(options) : status;
}

static enum status check_sink(struct generator *generator, struct sql_outcome *outcome_or_null)
{
    struct session *session = generator->session;
    struct baseline *baseline = NULL;
    enum status status = check_outputs(session);
    if (status == STATUS_OK && session->options->accept != NULL) {
        status = accepted_read(&session->texts, session->options->accept, &generator->accepted);
    }
    if (status == STATUS_OK && session->options->baseline != NULL) {
        status = baseline_read(session, session->options->baseline, &baseline);
    }
    return status == STATUS_OK ? check(generator, baseline, outcome_or_null) : status;
}

static enum status check_named(const struct options *options, struct sql_outcome *outcome_or_null)
{
    struct check_subject *subject = memory_take(sizeof *subject);
    const uint64_t started_ms = wall_milliseconds();
    enum status status = check_subject_open(subject, "check", options);
    if (subject->session.hosted_or_null != NULL) {
        subject->options.duration = time_budget_of_sweep(
            time_budget_left(options->duration, wall_milliseconds() - started_ms));
    }
    status = status == STATUS_OK ? check_sink(&subject->generator, outcome_or_null) : status;
    check_subject_close(subject);
    free(subject);
    return status;
}

enum status command_check(const struct options *options)
{
    return sql_is_file(options->arguments[0]) ? sql_job_check(options, check_named)
                                              : check_named(options, NULL);
}
