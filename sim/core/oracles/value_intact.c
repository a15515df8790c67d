/* value-intact: what the service holds is what the source gave, and every accepted record's own value
 * got there.
 *
 * Judged at every effect at the target service that carries a value: some record explains it. Judged
 * at the end of a run in which all work is done: each record that the writer accepted has an effect
 * with its own content; a name that was taken by another payload does not count. Where the service
 * merges writes, each row is then read back, and must equal the record that was written to it last.
 * latest-per-key judges whether that is the right record.
 *
 * Claims: CT-AL-5, TX-DET-1. Mutants that must trip it: names that collide after a rescale (m-cs-28),
 * half a batch taken for all of it (m-ct-17).
 * Not to be flagged: effects without a value (a queue, a stream); effects at other services; a record
 * that is still on its way when a job stands in a terminal error; what is stored for a record without
 * a key or a value. A wrong value of another record then shows as its loss. A row that records of
 * several keys share is not read back. */
#include "sim/core/audit.h"
#include "sim/core/ledger/oracle_ledger.h"
#include "sim/core/ledger/oracle_set.h"
#include "sim/core/ledger/oracle_table.h"
#include "sim/core/readback.h"

#include <inttypes.h>

/* The writes to a row that can be read back. */
struct written_row {
    uint64_t digest; /* this and the next two are of the last write that readers can see */
    uint32_t position;
    record_id record;
    bool is_shared;
    bool has_late_write;
};

struct value_intact {
    struct oracle_table rows;                 /* struct written_row by resource */
    const struct world_stray *last_explained; /* the newest stray then; explaining is slow */
    bool has_aborted_input;
};

/* Report the field that is wrong, where the scenario can tell. */
static bool
explain(struct value_intact *oracle, struct judge *judge, uint64_t digest, uint32_t position)
{
    if (judge->facts->explain_or_null == NULL) {
        return false;
    }
    const struct world_stray *stray = judge->world->strays;
    uint8_t text[ORACLE_MESSAGE_SIZE];
    struct byte_writer writer;
    byte_writer_init(&writer, text, sizeof(text));
    while (stray != oracle->last_explained && stray->digest != digest) {
        stray = stray->next;
    }
    if (stray != oracle->last_explained) {
        judge->facts->explain_or_null(judge->facts->explain_context, stray->text, &writer);
        oracle->last_explained = judge->world->strays;
    }
    if (writer.size > 0) {
        judge_violation(judge,
                        (struct violation){.class = FINDING_CORRUPT,
                                           .position = position,
                                           .subject_kind = SUBJECT_EFFECT,
                                           .subject = digest},
                        "%.*s",
                        (int)byte_writer_view(&writer).size,
                        (const char *)text);
    }
    return writer.size > 0;
}

static const struct readback *readback_of(const struct judge *judge)
{
    const struct reading_state *reading = judge->world->reading_or_null;
    return reading == NULL ? NULL : reading->rules->readback_or_null;
}

static void note_write(struct value_intact *oracle,
                       struct judge *judge,
                       const struct journal_entry *entry,
                       uint32_t position)
{
    struct written_row *row =
        oracle_table_at(&oracle->rows, judge->arena, entry->resource, sizeof(*row));
    const struct source_record *records = judge->log->records;
    row->has_late_write = row->has_late_write || ledger_is_late(judge->ledger, entry);
    if (entry->record == 0) {
        return;
    }
    row->is_shared =
        row->is_shared || (row->record != 0 && !bytes_equal(records[row->record - 1].record.key,
                                                            records[entry->record - 1].record.key));
    if (entry->code != EFFECT_SHADOWED) {
        row->digest = entry->value;
        row->position = position;
        row->record = entry->record;
    }
}

struct row_reader {
    const struct value_intact *oracle;
    const struct readback *readback;
    struct judge *judge;
};

static void judge_row(void *context, uint32_t resource, struct bytes value)
{
    const struct row_reader *reader = context;
    struct judge *judge = reader->judge;
    const struct written_row *row = oracle_table_find(&reader->oracle->rows, resource);
    if (row == NULL || row->record == 0 || row->is_shared) {
        return;
    }
    uint8_t text[ORACLE_MESSAGE_SIZE];
    struct byte_writer writer;
    byte_writer_init(&writer, text, sizeof(text));
    reader->readback->explain(reader->readback, row->record, value, &writer);
    if (writer.size == 0) {
        return;
    }
    if (row->has_late_write && (judge->facts->excuses & EXCUSE_LATE_EFFECT) != 0) {
        judge_inconclusive(judge, POSITION_END, "a late write was merged into the row of a key");
        return;
    }
    judge_violation(judge,
                    (struct violation){.class = FINDING_CORRUPT,
                                       .position = row->position,
                                       .subject_kind = SUBJECT_EFFECT,
                                       .subject = row->digest,
                                       .record = row->record},
                    "%.*s",
                    (int)byte_writer_view(&writer).size,
                    (const char *)text);
}

/* An aborted transaction of a worker's input may hold a spare record, which the source has not published. */
static bool is_uncommitted(const struct value_intact *oracle,
                           const struct judge *judge,
                           const struct journal_entry *entry)
{
    return oracle->has_aborted_input && entry->request != 0 &&
           entry->record > judge->log->record_count - judge->log->spare_count &&
           ledger_record(judge->ledger, entry->record)->outcome == OUTCOME_NONE;
}

static void
on_entry(void *state, struct judge *judge, const struct journal_entry *entry, uint32_t position)
{
    struct value_intact *oracle = state;
    if (entry->kind == HOST_INJECTED) {
        oracle->has_aborted_input |= entry->record != 0 && lane_kind_of(entry->lane) == LANE_RUN;
        return;
    }
    if (UNLIKELY(is_uncommitted(oracle, judge, entry))) {
        judge_violation(
            judge,
            (struct violation){.class = FINDING_CORRUPT,
                               .position = position,
                               .subject_kind = SUBJECT_EFFECT,
                               .subject = entry->value,
                               .resource = entry->resource},
            "{resource} holds a record of an aborted transaction, which was never committed; "
            "set the consumer's isolation.level to read_committed");
        return;
    }
    if (UNLIKELY(readback_of(judge) != NULL) && entry->service == judge->facts->target_service &&
        entry->resource != 0) {
        note_write(state, judge, entry, position);
    }
    if (entry->service == judge->facts->target_service && entry->record == 0 && entry->value != 0 &&
        !judge->log->has_free_records && !explain(state, judge, entry->value, position)) {
        judge_violation(judge,
                        (struct violation){.class = FINDING_CORRUPT,
                                           .position = position,
                                           .subject_kind = SUBJECT_EFFECT,
                                           .subject = entry->value,
                                           .resource = entry->resource},
                        "{resource} (version %" PRIu32 ") holds a value that matches no record",
                        entry->generation);
    }
}

static void at_end(void *state, struct judge *judge)
{
    const struct ledger *ledger = judge->ledger;
    if (audit_judge(judge, AUDIT_VALUES) || judge->end != RUN_END_COMPLETE) {
        return;
    }
    const struct readback *readback = readback_of(judge);
    if (readback != NULL) {
        readback->read_rows(&judge->world->services[judge->facts->target_service],
                            &(struct row_reader){state, readback, judge},
                            judge_row);
    }
    for (uint32_t index = 0; index < ledger->missing_count; index++) {
        const record_id record = ledger->missing[index];
        if (ledger_record(ledger, record)->outcome == OUTCOME_ACCEPTED) {
            judge_violation(judge,
                            (struct violation){
                                .class = FINDING_LOSS, .position = POSITION_END, .record = record},
                            "{record} was accepted but its value never reached the destination");
            return;
        }
    }
}

static const char *const mutants[] = {"m-cs-28", "m-ct-17", NULL};
static const uint16_t marks[] = {MARK_JUDGE_EFFECT, MARK_NONE};

const struct oracle_type oracle_value_intact = {
    .name = "value-intact",
    .sentence = "every written value is that of a record, and every accepted record is written",
    .audience = ORACLE_FOR_ALL,
    .harm = HARM_LOSS,
    .is_basic = true,
    .served = ORACLE_SERVED_WITH_RECORDS,
    .state_size = sizeof(struct value_intact),
    .mutants = mutants,
    .marks = marks,
    .kinds = KINDS(WORLD_CREATED, WORLD_REPLACED, WORLD_VISIBLE, HOST_INJECTED),
    .kinds_unusual = KINDS(WORLD_CREATED, WORLD_REPLACED, WORLD_VISIBLE, HOST_INJECTED),
    .on_entry = on_entry,
    .at_end = at_end,
};
