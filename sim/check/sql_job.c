#include "sim/check/sql_job.h"

#include "reports/findings.h"
#include "reports/pass.h"
#include "scenarios/read/contracts/type.h"
#include "scenarios/read/project/expectation.h"
#include "sim/check/base/ledger.h"
#include "sim/hosted/engines/sql.h"
#include "sim/os/files.h"
#include "sim/os/interrupt.h"
#include "sim/os/progress.h"
#include "sim/process/child/spares.h"
#include "sim/sweep/time_budget.h"

#include <jansson.h>

#include <string.h>

struct sql_outcome {
    struct text_pool *texts;
    json_t *used_entries; /* of the accept file, by all tables so far */
    bool has_more_tables;
    const char *verdict_or_null;
    const char **causes;
    size_t cause_count;
    const char *of_plan; /* the ids of its findings, each after ", " */
};

void sql_job_share_accepted(struct sql_outcome *outcome, struct report_run *run)
{
    struct report_accepted *own = text_memory(outcome->texts, run->accepted_count + 1, sizeof *own);
    size_t count = 0;
    for (size_t i = 0; i < run->accepted_count; i++) {
        const struct report_accepted *entry = &run->accepted[i];
        if (report_accepted_is_used(run, entry)) {
            (void)json_object_set_new_nocheck(outcome->used_entries, entry->cause, json_true());
            own[count++] = *entry;
        } else if (!outcome->has_more_tables &&
                   json_object_get(outcome->used_entries, entry->cause) == NULL) {
            own[count++] = *entry;
        }
    }
    run->accepted = own;
    run->accepted_count = count;
}

void sql_job_keep(struct sql_outcome *outcome,
                  const struct session *session,
                  const struct report_run *run)
{
    struct text_pool *texts = outcome->texts;
    outcome->verdict_or_null = report_verdict_words(run);
    outcome->of_plan = "";
    outcome->causes = text_memory(
        texts, run->violation_count + run->question_count + 1, sizeof(*outcome->causes));
    for (size_t i = 0; i < run->violation_count; i++) {
        const struct report_violation *violation = &run->violations[i];
        if (violation->is_of_plan) {
            outcome->of_plan =
                text_format(texts, "%s, %s", outcome->of_plan, violation->cause_or_null);
        } else if (violation->cause_or_null != NULL) {
            outcome->causes[outcome->cause_count++] =
                text_format(texts, "%s", violation->cause_or_null);
        }
    }
    for (size_t i = 0; i < run->question_count; i++) {
        outcome->causes[outcome->cause_count++] =
            text_format(texts, "%s", run->questions[i].cause_or_null);
    }
    /* Some limits name a cause that the plan shows, so a check that fails has them too. */
    const bool were_printed =
        run->verdict == REPORT_HOLDS || session->options->given[OPTION_VERBOSE];
    for (size_t i = 0; !were_printed && i < run->scope_or_null->limit_count; i++) {
        report_pass_line(stdout, "not tested", "%s", run->scope_or_null->limits[i]);
    }
}

void sql_job_keep_status(struct sql_outcome *outcome_or_null,
                         enum status status,
                         const char *success)
{
    if (outcome_or_null != NULL && status <= STATUS_BROKEN) {
        outcome_or_null->verdict_or_null = status == STATUS_OK ? success : "fails";
        outcome_or_null->of_plan = "";
    }
}

/* --- sinks ------------------------------------------------------------------------------------- */

static struct options
options_of(struct text_pool *texts, const struct options *options, const char *table)
{
    struct options own = *options;
    own.table = table;
    own.json = path_with_infix(texts, options->json, table);
    own.junit = path_with_infix(texts, options->junit, table);
    own.sarif = path_with_infix(texts, options->sarif, table);
    own.html = path_with_infix(texts, options->html, table);
    own.summary = path_with_infix(texts, options->summary, table);
    own.baseline = path_with_infix(texts, options->baseline, table);
    own.coverage = path_with_infix(texts, options->coverage, table);
    return own;
}

static const char *summary_of(const struct sql_outcome *outcome)
{
    struct text_pool *texts = outcome->texts;
    const char *line = outcome->verdict_or_null;
    const char *ids = outcome->of_plan;
    for (size_t i = 0; i < outcome->cause_count; i++) {
        ids = text_format(texts, "%s, %s", ids, outcome->causes[i]);
    }
    return ids[0] == '\0' ? line : text_format(texts, "%s:%s", line, ids + 1);
}

/* Returns its line of the summary. */
static const char *check_sink(struct sql_outcome outcome,
                              const struct options *options,
                              sql_checker *check,
                              const struct sql_sink *sink,
                              enum status *status)
{
    if (sink->problem_or_null != NULL) {
        complain("%s: %s", options->arguments[0], sink->problem_or_null);
        check_outcome_see_refusal(options->outcome_or_null, sink->problem_or_null);
        *status = status_worse(*status, STATUS_USAGE);
    } else if (!interrupt_is_pending()) {
        *status = status_worse(*status, check(options, &outcome));
    }
    (void)fflush(stdout);
    return outcome.verdict_or_null != NULL ? summary_of(&outcome) : "no verdict";
}

static bool has_several_connectors(const struct sql_listing *listing)
{
    const char *first = NULL;
    bool has_other = false;
    for (const struct sql_sink *at = listing->sinks; at < listing->sinks + listing->sink_count;
         at++) {
        if (!at->discards && at->connector != NULL) {
            first = first == NULL ? at->connector : first;
            has_other |= strcmp(first, at->connector) != 0;
        }
    }
    return has_other;
}

static enum status check_sinks(const struct options *options, sql_checker *check)
{
    struct text_pool texts = {0};
    const char *job = options->arguments[0];
    const struct sql_listing listing = sql_list(&texts, options, job);
    enum status status = listing.problem_count > 0 ? STATUS_USAGE : STATUS_OK;
    for (size_t i = 0; i < listing.problem_count; i++) {
        complain("%s: %s", job, listing.problems[i]);
    }
    size_t storing = 0;
    for (size_t i = 0; i < listing.sink_count; i++) {
        storing += listing.sinks[i].discards ? 0 : 1;
    }
    const char *summary = "";
    const uint64_t started_ms = wall_milliseconds();
    size_t checked = 0;
    struct sql_outcome blank = {.texts = &texts, .used_entries = json_object()};
    for (size_t i = 0; i < listing.sink_count; i++) {
        const struct sql_sink *sink = &listing.sinks[i];
        struct options own = storing > 1 ? options_of(&texts, options, sink->table) : *options;
        own.given[OPTION_TLS] |= sink->needs_tls;
        if (own.duration > 0 && !sink->discards && storing > 1) { /* the sinks share --for */
            const nanos share = own.duration / storing + 1;
            const uint64_t due_ms = started_ms + checked * (share / NANOS_PER_MS);
            const uint64_t now_ms = wall_milliseconds();
            own.duration = time_budget_left(share, now_ms > due_ms ? now_ms - due_ms : 0);
        }
        if (own.deadline_ms != 0 && !sink->discards) {
            CHECK(checked < storing);
            own.deadline_ms =
                wall_milliseconds() + time_budget_ms_until(own.deadline_ms) / (storing - checked);
        }
        checked += sink->discards ? 0 : 1;
        blank.has_more_tables = checked < storing;
        if (own.ledger_or_null != NULL) {
            own.ledger_or_null->has_more_tables = blank.has_more_tables;
        }
        const char *line = sink->discards
                               ? text_format(&texts, "skipped: %s stores nothing", sink->connector)
                               : check_sink(blank, &own, check, sink, &status);
        summary = text_format(&texts, "%s  %s (%s): %s\n", summary, sink->table, sink->place, line);
    }
    if (listing.sink_count > 1 || storing < listing.sink_count) {
        (void)printf("Sinks of %s:\n%s", job, summary);
    }
    if (has_several_connectors(&listing)) {
        report_pass_line(
            stdout, "not tested", "these connectors in one process (--run tests that)");
    }
    if (storing == 0 && status == STATUS_OK) {
        complain("%s: no sink of the job stores anything, so nothing was checked", job);
        status = STATUS_USAGE;
    }
    json_decref(blank.used_entries);
    text_pool_fini(&texts);
    return status;
}

/* The lines of a published connector say little, and counting them slows each run. */
enum status sql_job_check(const struct options *options, sql_checker *check)
{
    struct options own = *options;
    own.given[OPTION_NO_COVERAGE] |= options->coverage == NULL && options->base == NULL &&
                                     options->service == NULL && options->upgrade_from == NULL &&
                                     options->upgrade_classpath == NULL &&
                                     !options->given[OPTION_TLS] && !options->fuzzes;
    struct spares *spares = options->spares_or_null == NULL ? spares_create() : NULL;
    own.spares_or_null = spares != NULL ? spares : options->spares_or_null;
    const enum status status = check_sinks(&own, check);
    spares_destroy(spares);
    return status;
}
