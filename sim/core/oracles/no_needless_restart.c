/* no-needless-restart: the sink does not fail the job over faults that it is meant to retry.
 *
 * A restart replays from the last checkpoint, so it repairs, and hides, most mistakes in a retry
 * path. The scenario declares which fault kinds and status codes the sink absorbs, and how many
 * attempts it has. The first failure of the run is a violation unless
 *   - another fault, or an injected error with another code, came before it,
 *   - a connection or a token could not be had,
 *   - it is the dead-letter queue that gives up, on a retry budget of its own,
 *   - as many requests have failed as the sink has attempts, or
 *   - the scenario declares its reason (a poison record under the policy `fail`).
 *
 * Failed requests are counted over the whole job, which can only excuse more than the sink's own
 * count. Later failures are not judged: the first restart may have left work in doubt. */
#include "sim/core/ledger/oracle_ledger.h"
#include "sim/core/ledger/oracle_set.h"
#include "sim/core/link/failure.h"

#include <inttypes.h>

struct no_needless_restart {
    uint32_t failed_requests;
    uint32_t failed_policy_requests;
    int32_t outages_without_code;
    uint8_t last_fault; /* enum fault_kind */
    bool excused;
};

static bool has_fault(const struct ledger *ledger, uint32_t request, enum fault_kind kind)
{
    for (uint32_t i = 0; i < ledger->fault_count; i++) {
        if (ledger->faults[i].request == request && ledger->faults[i].kind == kind) {
            return true;
        }
    }
    return false;
}

/* The service's code and the one that the sink receives differ when it is wrapped, so both come here.
 * The first request of an outage shows its code, but a later one may overtake it. */
static void on_error(struct no_needless_restart *seen,
                     const struct judge *judge,
                     const struct journal_entry *entry)
{
    const bool is_absorbed =
        entry->code < PORT_CODE_COUNT && (judge->facts->absorbed_codes >> entry->code & 1) != 0;
    const bool began_outage = has_fault(judge->ledger, entry->request, FAULT_OUTAGE);
    const bool may_be_injected = began_outage || seen->outages_without_code > 0 ||
                                 has_fault(judge->ledger, entry->request, FAULT_REFUSED) ||
                                 has_fault(judge->ledger, entry->request, FAULT_AMBIGUOUS);
    seen->excused = !is_absorbed && may_be_injected;
    if (entry->kind == WIRE_ANSWERED) {
        seen->failed_requests++;
        seen->failed_policy_requests += lane_kind_of(entry->lane) == LANE_POLICY ? 1 : 0;
        seen->outages_without_code -= began_outage && entry->code != PORT_DEADLINE_EXCEEDED ? 1 : 0;
    }
}

static void on_failure(const struct no_needless_restart *seen,
                       struct judge *judge,
                       const struct journal_entry *entry,
                       uint32_t position)
{
    const bool policy_gave_up =
        (lane_kind_of(entry->lane) == LANE_POLICY || entry->code == SINK_REASON_POLICY) &&
        seen->failed_policy_requests > 0;
    if (policy_gave_up || seen->failed_requests >= judge->facts->absorbed_attempts ||
        (judge->facts->stop_reasons >> entry->code & 1) != 0) {
        return;
    }
    judge_violation(judge,
                    (struct violation){.class = FINDING_NEEDLESS_RESTART,
                                       .position = position,
                                       .subject_kind = SUBJECT_JOB},
                    "the sink failed the job (%s) with %" PRIu32 " of %" PRIu32
                    " attempts used; last fault: %s",
                    sink_reason_name(entry->code),
                    seen->failed_requests,
                    judge->facts->absorbed_attempts,
                    fault_kind_name((enum fault_kind)seen->last_fault));
}

static void
on_entry(void *state, struct judge *judge, const struct journal_entry *entry, uint32_t position)
{
    struct no_needless_restart *seen = state;
    const struct judge_facts *facts = judge->facts;
    if (seen->excused) {
        return;
    }
    if (entry->kind == HOST_INJECTED) {
        seen->last_fault = entry->code;
        seen->outages_without_code +=
            entry->code == FAULT_OUTAGE && lane_kind_of(entry->lane) != LANE_SERVICE ? 1 : 0;
        seen->excused = (facts->absorbed_kinds >> entry->code & 1) == 0;
        const struct failure *failure =
            entry->generation == 0 ? NULL : failure_met(judge->world, entry);
        /* A gRPC channel then fails calls by itself for a while, so attempts cannot be counted. */
        seen->excused |= failure != NULL && failure_precedes_request(failure);
        if (failure != NULL && failure->shape == SHAPE_CUT_BODY) {
            /* The journal has the status of the response, which the client could not read. */
            seen->failed_requests++;
            seen->excused = seen->excused || (facts->absorbed_codes >> failure->code & 1) == 0;
        }
        if (lane_kind_of(entry->lane) == LANE_SERVICE && entry->value != PORT_OK) {
            /* Part of a request fails with this code (model_note_partial_fault). */
            seen->failed_requests++;
            seen->excused = seen->excused || (facts->absorbed_codes >> entry->value & 1) == 0;
        }
    } else if (entry->kind == HOST_HALF_FAILED) {
        on_failure(seen, judge, entry, position);
        seen->excused = true;
    } else if (entry->kind == HOST_JOB_STOPPED || entry->kind == HOST_REGION_STOPPED) {
        seen->excused = true;
    } else if (entry->kind == WIRE_CANCELLED) {
        seen->failed_requests++;
    } else if (entry->code != PORT_OK) {
        on_error(seen, judge, entry);
    }
}

static const char *obstacle(const struct judge_facts *facts, const struct source_log *log)
{
    (void)log;
    return facts->absorbed_attempts == 0 ? "no retry budget is declared (budgets.attempts)" : NULL;
}

static const char *const mutants[] = {"m-ck-01", NULL};
static const uint16_t marks[] = {MARK_NONE};

const struct oracle_type oracle_no_needless_restart = {
    .name = "no-needless-restart",
    .sentence = "the sink does not fail the job over faults that it is meant to retry",
    .audience = ORACLE_ON_REQUEST,
    .harm = HARM_OTHER,
    .mutants = mutants,
    .marks = marks,
    .kinds = KINDS(HOST_INJECTED,
                   HOST_HALF_FAILED,
                   HOST_JOB_STOPPED,
                   HOST_REGION_STOPPED,
                   WIRE_ANSWERED,
                   WIRE_CANCELLED,
                   WORLD_REFUSED),
    .needs = EVIDENCE_STATE,
    .obstacle = obstacle,
    .state_size = sizeof(struct no_needless_restart),
    .on_entry = on_entry,
};
