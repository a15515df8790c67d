/* dead-letter-complete: every record dropped in the surviving timeline is in the dead letter queue
 * before its checkpoint completes.
 *
 * Judged at the completion, for the records that it covers newly and that are with the failure policy
 * or were dropped by it: a dead letter that carries the record's content was created before, in any
 * attempt.
 *
 * Claims: EA-6 (O7). Mutants that must trip it: the policy is flushed before the drain finds the
 * failures (m-ct-11).
 * Not to be flagged: a letter that was written twice; a letter of a record that is not covered; a
 * record that fails after a restore and did not before. Nothing is judged under other policies. */
#include "sim/judge/oracle_ledger.h"
#include "sim/judge/oracle_set.h"

#include <inttypes.h>

/* Letters of equal records cannot be told apart: there must be as many as were dropped. */
static bool has_letter(const struct ledger *ledger, record_id record)
{
    const struct ledger_record *kin = ledger_kin(ledger, record);
    return kin->dead_letters > 0 && kin->dead_letters >= kin->dropped;
}

static void
on_entry(void *state, struct judge *judge, const struct journal_entry *entry, uint32_t position)
{
    (void)state;
    const struct ledger *ledger = judge->ledger;

    for (uint32_t index = 0; index < ledger->batch_count; index++) {
        const struct ledger_record *record = ledger_record(ledger, ledger->batch[index]);
        const bool is_letter =
            record->outcome == OUTCOME_DROPPED || record->outcome == OUTCOME_FAILED;
        if (is_letter && !has_letter(ledger, ledger->batch[index])) {
            judge_violation(judge,
                            (struct violation){.class = FINDING_DISCARDED,
                                               .position = position,
                                               .record = ledger->batch[index]},
                            "checkpoint %" PRIu32
                            " completed before {record} was in the dead-letter queue",
                            entry->checkpoint);
            return;
        }
    }
}

static const char *obstacle(const struct judge_facts *facts, const struct source_log *log)
{
    (void)log;
    const bool has_queue =
        facts->policy == SINK_POLICY_DEAD_LETTER && facts->dead_letter_service != UINT32_MAX;
    return has_queue ? NULL : "no dead-letter policy is configured";
}

static const char *const mutants[] = {"m-ct-11", NULL};
static const uint16_t marks[] = {MARK_JUDGE_DEAD_LETTER, MARK_JUDGE_RECORD_FAILED, MARK_NONE};

const struct oracle_type oracle_dead_letter_complete = {
    .name = "dead-letter-complete",
    .sentence = "every dropped record is in the dead letter queue before its checkpoint completes",
    .audience = ORACLE_FOR_ALL,
    .harm = HARM_OTHER,
    .is_basic = true,
    .mutants = mutants,
    .marks = marks,
    .needs = EVIDENCE_SENDERS | EVIDENCE_CHECKPOINTS | EVIDENCE_RECORDS,
    .obstacle = obstacle,
    .kinds = KINDS(HOST_CHECKPOINT_COMPLETED),
    .on_entry = on_entry,
};
