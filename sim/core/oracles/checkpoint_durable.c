/* checkpoint-durable: a completed checkpoint covers every earlier record that was neither skipped nor
 * taken care of by a dropping policy.
 *
 * Judged at the completion, for the records that it covers newly. Eager sink: each was created or
 * replaced at the target service at any time before. Staged sink: each is held in committed state
 * (its envelope is in the collections of this very checkpoint), or is further on (finalised, or
 * stored already), unless the scenario asks for the destination itself (ST-1). Equal payloads are counted: as many stored as owed.
 *
 * Claims: CT-AL-1, BQ-AL-1, PS-1, EA-4, ST-2. Mutants that must trip it: a retry that is parked and
 * left behind at the flush (m-ct-01), a failure of content that is not really one (m-ct-06: refused
 * by the service and never handed on).
 * Not to be flagged: a record whose effect came from an earlier attempt; a record that was dropped
 * or skipped; an effect that was removed later; a staged record without any effect yet.
 * Where an envelope stages several records, the host cannot tell which: then one that was staged since the
 * cut before, and is held, will do for all. That none of them is missing shows at the end of the run. */
#include "sim/core/ledger/oracle_ledger.h"
#include "sim/core/ledger/oracle_set.h"

#include <inttypes.h>

struct durable {
    uint32_t
        *postponed; /* by record: the checkpoint whose verdict waits for the end; may be NULL */
};

/* Held in the checkpoint's collections, or further on. Without barrier alignment, a record can be in
 * a committable of the checkpoint before the one that covers it. */
static bool is_held(const struct ledger *ledger, record_id record, uint32_t checkpoint)
{
    const struct ledger_envelope *envelope = ledger_envelope(ledger, record);
    return ledger->batches_held > 0 ||
           ledger->newest_batch_held > ledger_record(ledger, record)->envelopes_before ||
           (envelope != NULL && (envelope->collected == checkpoint || envelope->finalised)) ||
           ledger_kin(ledger, record)->stored > 0;
}

/* A writer may keep unsent records in its state, as Flink's AsyncSinkWriter does. */
static bool is_in_writer_state(const struct judge *judge, record_id record, uint32_t checkpoint)
{
    const struct stored_checkpoint *stored = store_get(judge->store, checkpoint);
    const struct bytes value = judge->log->records[record - 1].record.value;
    /* State in an unknown encoding may hold any record. A restore shows whether it did. */
    if ((judge->facts->evidence_missing & EVIDENCE_INTENT) != 0) {
        return stored->piece_count > 0;
    }
    for (uint32_t i = 0; i < stored->piece_count && !judge->facts->at_destination; i++) {
        const struct bytes state = stored->pieces[i].data;
        for (size_t at = 0; at + value.size < state.size + 1; at++) {
            if (bytes_equal(value, (struct bytes){state.data + at, value.size})) {
                return true;
            }
        }
    }
    return false;
}

/* Channel state and an async operator's pending inputs are covered too. */
static void judge_in_flight(struct judge *judge, uint32_t checkpoint, uint32_t position)
{
    const struct stored_checkpoint *stored = store_get(judge->store, checkpoint);
    for (uint32_t i = 0; i < stored->in_flight_count; i++) {
        const record_id record = stored->in_flight[i].record;
        if (ledger_kin(judge->ledger, record)->stored == 0) {
            judge_violation(judge,
                            (struct violation){.class = FINDING_NOT_APPLIED,
                                               .position = position,
                                               .record = record},
                            "checkpoint %" PRIu32 " completed while {record} was still in flight",
                            checkpoint);
        }
    }
}

/* A replayed record may be in a batch that was committed before the restore and is not visible yet.
 * Only the end of the run tells. */
static bool
postpone(struct durable *durable, struct judge *judge, record_id record, uint32_t checkpoint)
{
    if (!judge->ledger->batches || ledger_record(judge->ledger, record)->covered_by == checkpoint) {
        return false;
    }
    if (durable->postponed == NULL) {
        durable->postponed = arena_take_zeroed(
            judge->arena, (judge->log->record_count + (size_t)1) * sizeof(uint32_t));
    }
    durable->postponed[record] = checkpoint;
    return true;
}

static void
on_entry(void *state, struct judge *judge, const struct journal_entry *entry, uint32_t position)
{
    if (judge->facts->at_destination) {
        judge_in_flight(judge, entry->checkpoint, position);
    }
    const struct ledger *ledger = judge->ledger;
    for (uint32_t index = 0; index < ledger->batch_count; index++) {
        const record_id record = ledger->batch[index];
        const uint8_t outcome = ledger_record(ledger, record)->outcome;
        const struct ledger_record *kin = ledger_kin(ledger, record);
        if (outcome == OUTCOME_SKIPPED || outcome == OUTCOME_DROPPED ||
            ledger_record(ledger, record)->is_optional) {
            continue;
        }
        const bool by_state = ledger_is_staged(ledger, 0) && !judge->facts->at_destination;
        const uint32_t owed = judge->facts->equal_is_one && kin->owed > 1 ? 1 : kin->owed;
        const bool durable =
            by_state ? is_held(ledger, record, entry->checkpoint) : kin->stored >= owed;
        if (!durable && !is_in_writer_state(judge, record, entry->checkpoint) &&
            !(by_state && postpone(state, judge, record, entry->checkpoint))) {
            judge_violation(
                judge,
                (struct violation){.class = FINDING_LOSS, .position = position, .record = record},
                "checkpoint %" PRIu32 " completed while {record} was %s",
                entry->checkpoint,
                by_state ? "neither in its state nor at the destination"
                         : "not at the destination");
        }
    }
}

static void at_end(void *state, struct judge *judge)
{
    const uint32_t *postponed = ((const struct durable *)state)->postponed;
    for (record_id record = 1; postponed != NULL && record <= judge->log->record_count; record++) {
        if (postponed[record] != 0 && ledger_kin(judge->ledger, record)->stored == 0) {
            judge_violation(
                judge,
                (struct violation){
                    .class = FINDING_LOSS, .position = POSITION_END, .record = record},
                "checkpoint %" PRIu32
                " completed without replayed {record}, which never reached the destination",
                postponed[record]);
            return;
        }
    }
}

static const char *obstacle(const struct judge_facts *facts, const struct source_log *log)
{
    (void)log;
    const bool by_state = facts->staged && !facts->at_destination;
    return by_state && (facts->evidence_missing & EVIDENCE_STATE) != 0
               ? "needs the sink's committables"
               : NULL;
}

static const char *const mutants[] = {"m-ct-01", NULL};
static const uint16_t marks[] = {MARK_JUDGE_RECORD_COVERED, MARK_NONE};

const struct oracle_type oracle_checkpoint_durable = {
    .name = "checkpoint-durable",
    .sentence =
        "a completed checkpoint covers every earlier record that was not skipped or dropped",
    .audience = ORACLE_FOR_ALL,
    .harm = HARM_LOSS,
    .is_basic = true,
    .served = ORACLE_SERVED_ALWAYS,
    .mutants = mutants,
    .marks = marks,
    .needs = EVIDENCE_CHECKPOINTS,
    .obstacle = obstacle,
    .kinds = KINDS(HOST_CHECKPOINT_COMPLETED),
    .state_size = sizeof(struct durable),
    .on_entry = on_entry,
    .at_end = at_end,
};
