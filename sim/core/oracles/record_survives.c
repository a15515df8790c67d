/* record-survives: no record is lost because one with another key overwrote it.
 *
 * A model notes WORLD_OVERWRITTEN directly after the effect that destroyed stored data. A record is
 * lost if, at the end, every place that held it has been overwritten, the last one by a record that
 * does not share its key. It is judged if a checkpoint covers it or all work is done.
 *
 * Not to be flagged: an update or delete by a record of the same key; a record that is written again
 * elsewhere; writes of other applications; equal records, which effects cannot tell apart. */
#include "sim/core/ledger/oracle_ledger.h"
#include "sim/core/ledger/oracle_places.h"
#include "sim/core/ledger/oracle_set.h"

/* What became of a record's data. */
struct fate_of_record {
    record_id displaced_by;
    uint32_t displaced_at; /* journal position */
    uint32_t displaced_in; /* resource */
};

struct survival {
    struct fate_of_record *records; /* by id - 1 */
    struct oracle_places places;
    record_id writer;  /* of the latest effect */
    uint32_t request;  /* likewise */
    uint32_t resource; /* likewise */
    bool any_displaced;
};

static void init(void *state, struct judge *judge)
{
    struct survival *survival = state;
    survival->records =
        arena_take_zeroed(judge->arena, judge->log->record_count * sizeof(*survival->records) + 1);
    places_init(&survival->places, judge->arena, judge->log->record_count);
}

static bool share_key(const struct source_log *log, record_id a, record_id b)
{
    const struct bytes key = log->records[a - 1].record.key;
    return key.size > 0 && bytes_equal(key, log->records[b - 1].record.key);
}

static void
on_entry(void *state, struct judge *judge, const struct journal_entry *entry, uint32_t position)
{
    struct survival *survival = state;
    if (entry->service != judge->facts->target_service) {
        return;
    }
    if (entry->kind != WORLD_OVERWRITTEN) {
        survival->writer = entry->record;
        survival->request = entry->request;
        survival->resource = entry->resource;
        if (entry->record != 0) {
            places_add(&survival->places, judge->arena, entry->record, entry->resource);
            survival->records[entry->record - 1] = (struct fate_of_record){0};
        }
        return;
    }
    /* A real client's delete carries no record, and may have no effect of its own before this entry. */
    const bool is_delete = judge->log->by_key && (survival->request != entry->request ||
                                                  survival->resource != entry->resource);
    const record_id writer = is_delete ? 0 : survival->writer;
    if (entry->record == 0 || entry->request == 0 || writer == 0 || writer == entry->record ||
        !places_take(&survival->places, entry->record, entry->resource) ||
        share_key(judge->log, entry->record, writer)) {
        return;
    }
    struct fate_of_record *fate = &survival->records[entry->record - 1];
    if (places_count(&survival->places, entry->record) == 0 &&
        !ledger_record(judge->ledger, entry->record)->ambiguous &&
        !ledger_record(judge->ledger, writer)->ambiguous) {
        fate->displaced_by = writer;
        fate->displaced_at = position;
        fate->displaced_in = entry->resource;
        survival->any_displaced = true;
    }
}

static void at_end(void *state, struct judge *judge)
{
    const struct survival *survival = state;
    for (record_id id = 1; survival->any_displaced && id <= judge->log->record_count; id++) {
        const struct fate_of_record *fate = &survival->records[id - 1];
        const struct ledger_record *record = ledger_record(judge->ledger, id);
        const bool is_owed = record->outcome != OUTCOME_DROPPED && !record->is_optional &&
                             (judge->end == RUN_END_COMPLETE || record->covered_by != 0);
        if (fate->displaced_by != 0 && is_owed) {
            judge_violation(judge,
                            (struct violation){.class = FINDING_DISCARDED,
                                               .position = fate->displaced_at,
                                               .record = id,
                                               .other = fate->displaced_by,
                                               .resource = fate->displaced_in},
                            "{record} was overwritten in {resource} by {other}, which is not an "
                            "update of its key");
        }
    }
}

/* A mapper takes the row key of a user's record from its columns, which the log does not know. */
static const char *obstacle(const struct judge_facts *facts, const struct source_log *log)
{
    return log->json_rows && oracle_needs_keys(facts, log) != NULL
               ? "the records have no key, so an overwrite may be an update"
               : NULL;
}

static const char *const mutants[] = {"m-sv-01", NULL};
static const uint16_t marks[] = {MARK_NONE};

const struct oracle_type oracle_record_survives = {
    .name = "record-survives",
    .sentence = "no record is lost because one with another key overwrote it",
    .audience = ORACLE_FOR_AT_LEAST_ONCE,
    .harm = HARM_LOSS,
    .mutants = mutants,
    .marks = marks,
    .obstacle = obstacle,
    .kinds = KINDS(WORLD_CREATED, WORLD_REPLACED, WORLD_OVERWRITTEN),
    .state_size = sizeof(struct survival),
    .init = init,
    .on_entry = on_entry,
    .at_end = at_end,
};
