/* quiescent-at-barrier: when an eager writer answers a barrier, none of its requests is unanswered.
 *
 * Judged at the answer, by the requests of this writer and this attempt, and those of its failure
 * policy: each was answered, cancelled, dropped or expired. What is parked without a request in flight
 * does not show here, but in checkpoint-durable.
 *
 * Claims: CT-AL-1, PS-1 (O3). Mutants that must trip it: a policy that is flushed before the drain
 * (m-ct-11).
 * Not to be flagged: requests of a staged sink's committer; requests of a lost attempt that are still
 * on their way; the answer to the end of input, when nothing is in flight. */
#include "sim/core/ledger/oracle_ledger.h"
#include "sim/core/ledger/oracle_set.h"

#include <inttypes.h>

static uint32_t open_of(struct judge *judge, lane who, uint16_t attempt)
{
    const struct ledger_lane *sender = ledger_lane(judge->ledger, who);
    return sender->attempt == attempt ? sender->open : 0;
}

static void
on_entry(void *state, struct judge *judge, const struct journal_entry *entry, uint32_t position)
{
    (void)state;
    if (ledger_is_staged(judge->ledger, entry->attempt)) {
        return;
    }
    const lane policy = lane_make(LANE_POLICY, lane_index_of(entry->lane));
    const uint32_t open = open_of(judge, entry->lane, entry->attempt);
    const uint32_t policy_open = open_of(judge, policy, entry->attempt);
    if (open + policy_open > 0) {
        judge_violation(judge,
                        (struct violation){.class = FINDING_INCOMPLETE_FLUSH,
                                           .position = position,
                                           .subject_kind = SUBJECT_LANE,
                                           .subject = entry->lane},
                        "checkpoint %" PRIu32 " was acknowledged with %" PRIu32
                        " requests of the writer and %" PRIu32 " of its failure policy in flight",
                        entry->checkpoint,
                        open,
                        policy_open);
    }
}

static const char *obstacle(const struct judge_facts *facts, const struct source_log *log)
{
    (void)log;
    return facts->staged && !facts->next_eager ? "applies to sinks without a committer" : NULL;
}

static const char *const mutants[] = {"m-ct-11", NULL};
static const uint16_t marks[] = {MARK_JUDGE_BARRIER, MARK_NONE};

const struct oracle_type oracle_quiescent_at_barrier = {
    .name = "quiescent-at-barrier",
    .sentence =
        "a writer without a committer has no request in flight when it acknowledges a barrier",
    .audience = ORACLE_FOR_FLUSHING,
    .harm = HARM_LOSS,
    .mutants = mutants,
    .marks = marks,
    .needs = EVIDENCE_SENDERS | EVIDENCE_CHECKPOINTS | EVIDENCE_RECORDS | EVIDENCE_INTENT,
    .obstacle = obstacle,
    .kinds = KINDS(HOST_BARRIER_DONE),
    .on_entry = on_entry,
};
