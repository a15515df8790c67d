/* liveness: once faults stop, all work finishes, or one terminal error names why, within bounded time.
 *
 * Judged at the end: all work is done, or the job stands in an error whose reason the scenario
 * declares. Anything else is a violation that names what is unfinished; the run loop ends a run as
 * stuck when its bound has passed or nothing is left to happen. Judged after the heal: restarts that
 * the sink causes are at most as many as allowed, and no checkpoint times out that was triggered
 * after it (one from before may still suffer from the faults; a sink that hangs will hang again).
 * Judged always: no checkpoint times out that had a fault-free bound without any fault; the restart
 * that follows would hide the hang.
 *
 * Claims: CT-AL-1, CT-EO-1, CT-EO-19, BQ-EO-1. Mutants that must trip it: an answer that restarts the
 * job for ever (m-ct-03, m-cs-13), one budget for two kinds of failure (m-ct-14), a wait behind the
 * barrier (m-cs-18), a poisoned envelope (m-cs-24), a commit that cannot be cancelled (m-cs-27).
 * Not to be flagged: restarts before the heal, and timeouts that faults came between; a crash that is
 * noticed after it; a rescale; a declared reason, however it came about. */
#include "sim/core/engine/descriptor.h"
#include "sim/core/engine/terms.h"
#include "sim/core/ledger/oracle_ledger.h"
#include "sim/core/ledger/oracle_set.h"

#include <inttypes.h>
#include <stdio.h>

#define TRIGGERS 8 /* more than checkpoints can be under way at once; a power of two */

struct liveness {
    nanos triggered_at[TRIGGERS]; /* by checkpoint, modulo TRIGGERS; the heal resets them */
    uint32_t triggered;           /* highest checkpoint at the heal */
    uint32_t restarts;            /* since the heal, caused by the sink */
    bool healed;
    bool stopped; /* by the sink, since the heal */
};

/* A region that stops is as good as started again. */
static void
on_started(struct liveness *liveness, struct judge *judge, bool by_sink, uint32_t position)
{
    liveness->restarts += by_sink ? 1u : 0u;
    if (liveness->restarts > judge->facts->restarts_after_heal) {
        judge_violation(
            judge,
            (struct violation){
                .class = FINDING_JOB_FAILED, .position = position, .subject_kind = SUBJECT_JOB},
            "restart %" PRIu32 " after all faults had ended; at most %" PRIu32 " are allowed",
            liveness->restarts,
            judge->facts->restarts_after_heal);
    }
}

/* A checkpoint from before the heal must have suffered from faults. */
static void on_timeout(const struct liveness *liveness,
                       struct judge *judge,
                       const struct journal_entry *entry,
                       uint32_t position)
{
    const nanos from = liveness->triggered_at[entry->checkpoint % TRIGGERS];
    const nanos bound = judge->facts->fault_free_bound;
    const bool is_late = liveness->healed && entry->checkpoint > liveness->triggered;
    const bool had_time = bound > 0 && ledger_calm(judge->ledger, from, entry->time) >= bound;
    /* A pause that the heal cut short may have swallowed the barrier, but it leaves no request open. */
    const bool is_of_sink = !liveness->healed || judge->ledger->open > 0;
    if (is_late || (had_time && is_of_sink)) {
        judge_violation(judge,
                        (struct violation){.class = FINDING_STUCK,
                                           .position = position,
                                           .subject_kind = SUBJECT_CHECKPOINT,
                                           .subject = entry->checkpoint},
                        "checkpoint %" PRIu32 " timed out %s",
                        entry->checkpoint,
                        is_late ? "after all faults had ended" : "although no fault delayed it");
    }
}

static void
on_entry(void *state, struct judge *judge, const struct journal_entry *entry, uint32_t position)
{
    struct liveness *liveness = state;
    if (entry->kind == HOST_HEAL) {
        liveness->healed = true;
        liveness->triggered = judge->ledger->triggered;
        /* Some faults, such as a missing queue, last until now. */
        for (uint32_t i = 0; i < TRIGGERS; i++) {
            liveness->triggered_at[i] = entry->time;
        }
    } else if (entry->kind == HOST_CHECKPOINT_TRIGGERED) {
        liveness->triggered_at[entry->checkpoint % TRIGGERS] = entry->time;
    } else if (entry->kind == HOST_CHECKPOINT_ABORTED) {
        if (entry->code == ABORT_CAUSE_TIMEOUT) {
            on_timeout(liveness, judge, entry, position);
        }
    } else if (!liveness->healed) {
        return;
    } else if (entry->kind == HOST_JOB_STOPPED) {
        liveness->stopped = entry->code == STOP_CAUSE_SINK || entry->code == STOP_CAUSE_CHECKPOINT;
    } else if (entry->kind == HOST_JOB_STARTED) {
        on_started(liveness, judge, liveness->stopped, position);
        liveness->stopped = false;
    } else {
        on_started(liveness, judge, entry->code == STOP_CAUSE_SINK, position);
    }
}

static void at_end(void *state, struct judge *judge)
{
    (void)state;
    const struct ledger *ledger = judge->ledger;
    if (judge->end == RUN_END_COMPLETE) {
        return;
    }
    if (judge->end == RUN_END_FAILED) {
        const bool declared =
            ledger->failed && (judge->facts->stop_reasons >> ledger->failed_reason & 1) != 0;
        if (!declared && ledger->failed_reason == SINK_REASON_NONE) {
            judge_violation(judge,
                            (struct violation){.class = FINDING_JOB_FAILED,
                                               .position = POSITION_END,
                                               .subject_kind = SUBJECT_JOB,
                                               .subject = SINK_REASON_NONE},
                            "no restart was left after a crash or a failed checkpoint");
        } else if (!declared) {
            judge_violation(judge,
                            (struct violation){.class = FINDING_JOB_FAILED,
                                               .position = POSITION_END,
                                               .subject_kind = SUBJECT_JOB,
                                               .subject = ledger->failed_reason},
                            "\"%s\" is not among the scenario's stop_reasons",
                            sink_reason_name(ledger->failed_reason));
        }
        return;
    }
    const struct terms *terms = terms_of(judge->world);
    char pending[sizeof ", 4294967295 committables pending"] = "";
    if (engine_descriptor_of_run(judge->world)->has_committables) {
        (void)snprintf(pending, sizeof pending, ", %" PRIu32 " committables pending", ledger->held);
    }
    judge_violation(judge,
                    (struct violation){.class = FINDING_STUCK,
                                       .position = POSITION_END,
                                       .subject_kind = SUBJECT_JOB},
                    "%" PRIu32 " of %" PRIu32 " %s%s, %" PRIu32 " requests in flight",
                    ledger->covered_count,
                    judge->log->record_count,
                    terms->records_covered,
                    pending,
                    ledger->open);
}

static const char *const mutants[] = {
    "m-cs-13", "m-cs-18", "m-cs-24", "m-cs-27", "m-ct-03", "m-ct-14", NULL};
static const uint16_t marks[] = {MARK_JUDGE_HEAL, MARK_NONE};

const struct oracle_type oracle_liveness = {
    .name = "liveness",
    .sentence = "once faults stop, all work finishes or the job fails for a declared reason, in "
                "bounded time",
    .audience = ORACLE_FOR_ALL,
    .harm = HARM_LOSS,
    .mutants = mutants,
    .marks = marks,
    .needs = EVIDENCE_OUTCOME,
    .kinds = KINDS(HOST_HEAL,
                   HOST_JOB_STARTED,
                   HOST_JOB_STOPPED,
                   HOST_REGION_STOPPED,
                   HOST_CHECKPOINT_TRIGGERED,
                   HOST_CHECKPOINT_ABORTED),
    .state_size = sizeof(struct liveness),
    .on_entry = on_entry,
    .at_end = at_end,
};
