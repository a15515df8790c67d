/* accounting: written = stored + dead-lettered + skipped, record by record.
 *
 * Judged at every report of a writer: a record that was handed over has one outcome per attempt:
 * accepted, skipped, or failed and then dropped; an eager sink may fail what it accepted. What the
 * workload says of a record (its traits) decides whether skipping and failing is right: only those
 * that the serializer gives nothing for are skipped, and only failures of content reach the policy,
 * never an outage, a permission or an ambiguous error. Judged at every completed checkpoint: no
 * covered record is without an outcome. Judged at the end of finished work: nothing is both skipped
 * and stored.
 *
 * Claims: EA-3, EA-4, EA-5. Mutants that must trip it: a transient error that is taken for one of
 * content (m-ct-06, m-ct-08), a skipped record that is counted (m-ct-18).
 * Not to be flagged: a record that is handed over again by a later attempt, with another outcome; what
 * a replaced attempt still reports; a dropped record that had been stored by an ambiguous request. */
#include "sim/core/ledger/oracle_ledger.h"
#include "sim/core/ledger/oracle_set.h"

static const char *sentence_of(enum ledger_misreport misreport)
{
    switch (misreport) {
    case MISREPORT_HANDED_TWICE:
        return "was handed to a writer twice in one attempt";
    case MISREPORT_NOT_HANDED:
        return "was acknowledged by an attempt that never received it";
    case MISREPORT_SECOND_OUTCOME:
        return "was acknowledged twice";
    case MISREPORT_DROPPED_UNFAILED:
        return "was dropped although it had not failed";
    case MISREPORT_NONE:
        break;
    }
    UNREACHABLE();
}

/* The traits of which a failure for this reason needs one; 0: never one of content. */
static uint8_t traits_for(uint8_t reason, uint16_t attempt)
{
    if (reason == SINK_REASON_SERIALIZER) {
        return attempt > 1 ? RECORD_POISON_SERIALIZER | RECORD_POISON_AGAIN
                           : RECORD_POISON_SERIALIZER;
    }
    if (reason == SINK_REASON_EXTRACTOR) {
        return RECORD_POISON_EXTRACTOR;
    }
    if (reason == SINK_REASON_RESOLVER) {
        return RECORD_UNROUTABLE;
    }
    return reason == SINK_REASON_REJECTED ? RECORD_POISON_SERVICE : 0;
}

/* What is wrong with the report, by the record's traits; NULL nothing. */
static const char *fault_of(const struct journal_entry *entry, uint8_t traits)
{
    if (entry->kind == HOST_RECORD_FAILED &&
        (traits & traits_for(entry->code, entry->attempt)) == 0) {
        return "was sent to the failure policy although it is valid";
    }
    if (entry->kind == HOST_SKIPPED && (traits & RECORD_SKIPPED) == 0) {
        return "was skipped although the serializer returned a value";
    }
    if (entry->kind == HOST_ACCEPTED && (traits & RECORD_SKIPPED) != 0) {
        return "was accepted although the serializer skipped it";
    }
    return NULL;
}

static void report(struct judge *judge,
                   enum finding_class class,
                   uint32_t position,
                   record_id record,
                   const char *what)
{
    judge_violation(judge,
                    (struct violation){.class = class, .position = position, .record = record},
                    "{record} %s",
                    what);
}

static void on_completed(struct judge *judge, uint32_t position)
{
    const struct ledger *ledger = judge->ledger;
    for (uint32_t index = 0; index < ledger->batch_count; index++) {
        const record_id record = ledger->batch[index];
        const uint8_t outcome = ledger_record(ledger, record)->outcome;
        if (outcome == OUTCOME_NONE) {
            report(judge,
                   FINDING_DISCARDED,
                   position,
                   record,
                   "was checkpointed but never reached a writer");
        } else if (outcome == OUTCOME_HANDED || outcome == OUTCOME_FAILED) {
            report(judge,
                   FINDING_OUTCOME,
                   position,
                   record,
                   "was checkpointed before the writer or the failure policy had acknowledged it");
        }
    }
}

static void
on_entry(void *state, struct judge *judge, const struct journal_entry *entry, uint32_t position)
{
    (void)state;
    const struct ledger *ledger = judge->ledger;
    if (entry->kind == HOST_CHECKPOINT_COMPLETED) {
        on_completed(judge, position);
        return;
    }
    if (!ledger_is_current(ledger, entry)) {
        return;
    }
    uint8_t traits = judge->log->records[entry->record - 1].traits;
    if (judge_has_bad_size(judge->facts, entry->record)) {
        traits |= RECORD_POISON_SERVICE;
    }
    /* A real client does not say what it skips: see judge_unwritable. */
    const char *fault = judge->log->by_key ? NULL : fault_of(entry, traits);
    if (ledger->misreport != MISREPORT_NONE) {
        report(judge,
               FINDING_OUTCOME,
               position,
               entry->record,
               sentence_of((enum ledger_misreport)ledger->misreport));
    } else if (fault != NULL) {
        const bool is_lost = entry->kind != HOST_ACCEPTED;
        report(
            judge, is_lost ? FINDING_DISCARDED : FINDING_OUTCOME, position, entry->record, fault);
    }
}

static void judge_unwritable(struct judge *judge)
{
    for (record_id id = 1; id <= judge->log->record_count; id++) {
        const struct source_record *source = &judge->log->records[id - 1];
        const struct ledger_record *record = ledger_kin(judge->ledger, id);
        if (!ledger_is_writable(source) && record->stored > 0) {
            report(judge,
                   FINDING_OUTCOME,
                   record->effect_position,
                   id,
                   (source->traits & RECORD_SKIPPED) != 0
                       ? "was written, although the contract says that it is skipped"
                       : "was written, although the contract says that it is a bad row");
        }
    }
}

static void at_end(void *state, struct judge *judge)
{
    (void)state;
    const struct ledger *ledger = judge->ledger;
    if (judge->log->by_key) {
        judge_unwritable(judge);
    }
    if (judge->end != RUN_END_COMPLETE || ledger->skipped == 0) {
        return;
    }
    for (record_id record = 1; record <= judge->log->record_count; record++) {
        const struct ledger_record *item = ledger_record(ledger, record);
        if (item->outcome == OUTCOME_SKIPPED && !item->ambiguous && item->stored > 0) {
            report(judge,
                   FINDING_OUTCOME,
                   item->effect_position,
                   record,
                   "was both skipped and written");
            return;
        }
    }
}

static const char *const mutants[] = {"m-ct-06", "m-ct-08", "m-ct-18", NULL};
static const uint16_t marks[] = {MARK_JUDGE_RECORD_COVERED, MARK_NONE};

const struct oracle_type oracle_accounting = {
    .name = "accounting",
    .sentence = "written = stored + dead-lettered + skipped, record by record",
    .audience = ORACLE_FOR_ALL,
    .harm = HARM_LOSS | HARM_DUPLICATE,
    .mutants = mutants,
    .marks = marks,
    .needs = EVIDENCE_SENDERS | EVIDENCE_CHECKPOINTS | EVIDENCE_RECORDS,
    .kinds = KINDS(HOST_RECORD,
                   HOST_ACCEPTED,
                   HOST_SKIPPED,
                   HOST_RECORD_FAILED,
                   HOST_DROPPED,
                   HOST_CHECKPOINT_COMPLETED),
    .kinds_unusual = KINDS(HOST_RECORD, HOST_ACCEPTED),
    .on_entry = on_entry,
    .at_end = at_end,
};
