/* progress: once faults stop, all work finishes; a terminal error does not count.
 *
 * Judged at the end. Rules of a service are no faults and go on after the heal; so does a reading of
 * its documents that is fixed for the run.
 *
 * Claims: BQ-EO-4, BQ-EO-13, BQ-EO-14, TX-BR-8, SP-LG-2. Mutants that must trip it: an answer that
 * restarts the job for ever (m-ct-03, m-cs-13), a wait behind the barrier (m-cs-18).
 * Not to be flagged: restarts on the way; time that passed. */
#include "sim/core/engine/descriptor.h"
#include "sim/core/engine/terms.h"
#include "sim/core/ledger/oracle_ledger.h"
#include "sim/core/ledger/oracle_set.h"

#include <inttypes.h>
#include <stdio.h>

static void at_end(void *state, struct judge *judge)
{
    (void)state;
    if (judge->end == RUN_END_COMPLETE) {
        return;
    }
    const struct ledger *ledger = judge->ledger;
    const bool has_failed = judge->end == RUN_END_FAILED;
    const struct terms *terms = terms_of(judge->world);
    char pending[sizeof ", 4294967295 committables pending"] = "";
    if (engine_descriptor_of_run(judge->world)->has_committables) {
        (void)snprintf(pending, sizeof pending, ", %" PRIu32 " committables pending", ledger->held);
    }
    judge_violation(judge,
                    (struct violation){.class = has_failed ? FINDING_JOB_FAILED : FINDING_STUCK,
                                       .position = POSITION_END,
                                       .subject_kind = SUBJECT_JOB,
                                       .subject = ledger->failed_reason},
                    "%s%s%" PRIu32 " of %" PRIu32 " %s%s",
                    has_failed ? sink_reason_name(ledger->failed_reason) : "",
                    has_failed ? ": " : "",
                    ledger->covered_count,
                    judge->log->record_count,
                    terms->records_covered,
                    pending);
}

static const char *const mutants[] = {"m-cs-13", "m-cs-18", "m-ct-03", NULL};
static const uint16_t marks[] = {MARK_JUDGE_HEAL, MARK_NONE};

const struct oracle_type oracle_progress = {
    .name = "progress",
    .sentence = "once faults stop, all work finishes; a terminal error does not count",
    .audience = ORACLE_ON_REQUEST,
    .harm = HARM_LOSS,
    .mutants = mutants,
    .marks = marks,
    .needs = EVIDENCE_OUTCOME,
    .at_end = at_end,
};
