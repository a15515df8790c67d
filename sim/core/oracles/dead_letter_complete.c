/* dead-letter-complete: every record dropped in the surviving timeline is in the dead letter queue
 * before its checkpoint completes.
 *
 * Judged at the completion, for the records that it covers newly and that are with the failure policy
 * or were dropped by it: a dead letter that carries the record's content was created before, in any
 * attempt.
 *
 * A real client does not say what it drops. Its bad records need a letter, and no other may get one. Where
 * a letter may wait in opaque state or in a committable, it is needed only when all work is done. A letter
 * that names no record, as when the serializer failed, can stand for any one bad record.
 *
 * Claims: EA-6 (O7). Mutants that must trip it: the policy is flushed before the drain finds the
 * failures (m-ct-11).
 * Not to be flagged: a letter that was written twice; a letter of a record that is not covered; a
 * record that fails after a restore and did not before. Nothing is judged under other policies. */
#include "sim/core/ledger/oracle_ledger.h"
#include "sim/core/ledger/oracle_set.h"
#include "sim/core/ledger/oracle_table.h"
#include "sim/core/outputs.h"

#include <inttypes.h>

/* Letters of equal records cannot be told apart: there must be as many as were dropped. */
static bool has_letter(const struct ledger *ledger, record_id record)
{
    const struct ledger_record *kin = ledger_kin(ledger, record);
    return kin->dead_letters > 0 && kin->dead_letters >= kin->dropped;
}

static bool is_bad(const struct judge *judge, record_id record)
{
    const uint8_t traits = judge->log->records[record - 1].traits;
    return judge->log->by_key && (traits & (RECORD_POISON_SERIALIZER | RECORD_POISON_SERVICE)) != 0;
}

struct letters {
    uint32_t unnamed;            /* that do not stand for a record yet */
    struct oracle_table matched; /* the records that one of those stands for */
};

static bool find_letter(struct letters *letters, struct judge *judge, record_id record)
{
    if (has_letter(judge->ledger, record) || oracle_table_find(&letters->matched, record) != NULL) {
        return true;
    }
    if (letters->unnamed == 0) {
        return false;
    }
    letters->unnamed--;
    (void)oracle_table_at(&letters->matched, judge->arena, record, sizeof(bool));
    return true;
}

static void on_letter(struct letters *letters,
                      struct judge *judge,
                      const struct journal_entry *entry,
                      uint32_t position)
{
    letters->unnamed += entry->code == SECONDARY_DEAD_LETTER && entry->record == 0 ? 1u : 0u;
    if (entry->code == SECONDARY_DEAD_LETTER && entry->record != 0 &&
        !is_bad(judge, entry->record)) {
        judge_violation(judge,
                        (struct violation){.class = FINDING_DISCARDED,
                                           .position = position,
                                           .record = entry->record},
                        "{record} was sent to the dead-letter queue although it is valid");
    }
}

static void at_end(void *state, struct judge *judge)
{
    for (record_id id = 1; judge->end == RUN_END_COMPLETE && id <= judge->log->record_count; id++) {
        if (is_bad(judge, id) && ledger_kin(judge->ledger, id)->stored == 0 &&
            !find_letter(state, judge, id)) {
            judge_violation(
                judge,
                (struct violation){
                    .class = FINDING_DISCARDED, .position = POSITION_END, .record = id},
                "the job finished, but the bad {record} is not in the dead-letter queue");
        }
    }
}

static void
on_entry(void *state, struct judge *judge, const struct journal_entry *entry, uint32_t position)
{
    const struct ledger *ledger = judge->ledger;
    if (entry->kind == WORLD_SECONDARY) {
        on_letter(state, judge, entry, position);
        return;
    }
    const bool may_wait =
        judge->log->by_key &&
        (judge->facts->staged || store_get(judge->store, entry->checkpoint)->piece_count > 0);
    for (uint32_t index = 0; index < ledger->batch_count; index++) {
        const struct ledger_record *record = ledger_record(ledger, ledger->batch[index]);
        const bool is_letter = record->outcome == OUTCOME_DROPPED ||
                               record->outcome == OUTCOME_FAILED ||
                               (!may_wait && is_bad(judge, ledger->batch[index]));
        if (is_letter && !find_letter(state, judge, ledger->batch[index])) {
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
    const bool has_queue = (facts->policy == SINK_POLICY_DEAD_LETTER || log->by_key) &&
                           facts->dead_letter_service != UINT32_MAX;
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
    .kinds = KINDS(HOST_CHECKPOINT_COMPLETED, WORLD_SECONDARY),
    .state_size = sizeof(struct letters),
    .on_entry = on_entry,
    .at_end = at_end,
};
