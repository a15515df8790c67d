/* All runs of a trial are outside the lifted condition, so a small budget goes far. The first failure
 * is often a leak or a stop; the trial then goes on to look for harm to data, which matters more. */
#include "sim/check/each.h"

#include "sim/check/findings/findings.h"
#include "sim/check/seeds/trial.h"
#include "sim/check/verdict/survey.h"
#include "sim/os/interrupt.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define BUDGET_FRACTION 10u
#define EVENTS_MAX      4000000u /* after the first failure; a restart loop makes a run long */
#define SEEDS_AT_ONCE   100u

static uint64_t data_oracles(void)
{
    return UINT64_C(1) << ORACLE_INDEX_at_least_once | UINT64_C(1) << ORACLE_INDEX_no_silent_loss |
           UINT64_C(1) << ORACLE_INDEX_effectively_once |
           UINT64_C(1) << ORACLE_INDEX_exactly_once_write;
}

/* Keep only the finding to report: the first that harms data, or else the first. */
static void keep_worst(struct summary *summary)
{
    const uint64_t harmful = data_oracles();
    uint32_t worst = 0;
    while (worst < summary->finding_count && (harmful & summary->findings[worst].oracles) == 0) {
        worst++;
    }
    summary->findings[0] = summary->findings[worst < summary->finding_count ? worst : 0];
    summary->finding_count = 1;
}

static enum status search(struct check *check, struct summary *summary)
{
    const uint64_t harmful = data_oracles();
    const struct seed_range all = trial_seeds(check->generator, BUDGET_FRACTION);
    struct sweep *sweep = memory_take(sizeof *sweep);
    enum status status = trial_run(
        check, (struct trial_plan){.seeds = all, .stop_oracles = SUMMARY_ORACLES_ALL}, sweep);
    *summary = sweep->summary;
    const uint64_t events_max = summary->events + EVENTS_MAX;
    const bool is_hosted = check->generator->simplest->config.job.host_or_null != NULL;
    while (status == STATUS_OK && summary->finding_count > 0 && !summary_breaks(summary, harmful) &&
           sweep->last_seed < all.last && summary->events < events_max && !is_hosted &&
           !summary_breaks(summary, UINT64_C(1) << SUMMARY_ORACLE_HANG) &&
           !interrupt_is_pending()) {
        const uint64_t left = all.last - sweep->last_seed;
        const struct seed_range next = {
            sweep->last_seed + 1, sweep->last_seed + (left < SEEDS_AT_ONCE ? left : SEEDS_AT_ONCE)};
        status =
            trial_run(check, (struct trial_plan){.seeds = next, .stop_oracles = harmful}, sweep);
        summary_join(summary, &sweep->summary);
        sweep->last_seed = next.last;
    }
    free(sweep);
    return status;
}

static enum status report_needed(struct check *check, struct summary *summary)
{
    struct report_run run = {0};
    keep_worst(summary);
    uint32_t shown = 0;
    const enum status status = findings_collect(check, summary, &run, &shown);
    if (run.violation_count == 0) {
        (void)printf("NEEDED: %s\n", summary->findings[0].message);
        return status;
    }
    const struct report_violation *violation = &run.violations[0];
    (void)printf("NEEDED: %s (%s)\n", violation->message, violation->oracles[0]);
    for (size_t i = 1; i < violation->note_count; i++) {
        (void)printf("    %s\n", violation->notes[i]);
    }
    if (violation->note_count == 0) {
        (void)printf("    after shrinking, this failure is inside all conditions\n");
        return status_worse(status, STATUS_BROKEN);
    }
    (void)printf("    replay: %s\n", violation->command);
    return status;
}

static enum status try_without(struct check *check, uint32_t index, const char **state)
{
    struct generator *generator = check->generator;
    struct condition *condition = &generator->rules.conditions[index];
    struct summary *summary = memory_take(sizeof *summary);
    memset(summary, 0, sizeof *summary);
    const bool can_leave = condition->is_liftable && generator_focus(generator, condition);
    enum status status = can_leave ? search(check, summary) : STATUS_OK;
    const uint64_t runs = survey_runs_outside(summary, index);
    (void)printf("  %s: ", condition->name);
    if (summary->finding_count > 0) {
        *state = "needed";
        status = status_worse(status, report_needed(check, summary));
    } else if (runs > summary->limited) {
        *state = "not needed";
        (void)printf("no failure in %" PRIu64 " runs without it\n", runs - summary->limited);
    } else {
        (void)printf("not tested: %s\n",
                     !condition->is_liftable ? "no scenario can leave it"
                     : runs > 0              ? "a limit ended every run without it"
                     : can_leave             ? "the sink refuses to start without it"
                                             : "it changes no scenario of this sink and settings");
    }
    (void)fflush(stdout);
    generator_unfocus(generator);
    free(summary);
    return status;
}

enum status each_lift(struct check *check, struct report_run *run)
{
    struct generator *generator = check->generator;
    const size_t size = run->condition_count * sizeof *run->conditions;
    struct report_condition *conditions =
        memcpy(text_memory(&generator->session->texts, size + 1, 1), run->conditions, size);
    enum status status = STATUS_OK;
    run->conditions = conditions;
    check->saved = (struct saved){0};
    (void)printf("Without one condition at a time:\n");
    for (uint32_t i = 0; i < generator->rules.condition_count && !interrupt_is_pending(); i++) {
        status = status_worse(status, try_without(check, i, &conditions[i].state));
    }
    (void)printf("The guarantee of %s rests on:", generator->settings.sink->name);
    size_t needed = 0;
    for (size_t i = 0; i < run->condition_count; i++) {
        if (strcmp(conditions[i].state, "needed") == 0) {
            (void)printf("%s %s", needed++ == 0 ? "" : ",", conditions[i].name);
        }
    }
    (void)printf("%s\n", needed == 0 ? " none of the conditions that were tested" : "");
    return status;
}
