/* secondary-complete: a secondary output, such as an outbox, gets the same records as the
 * destination.
 *
 * Judged at the end, for records that a checkpoint covers or once all work is done: each stored
 * record has an entry in the secondary output, and no record has more entries than writes.
 *
 * Not to be flagged: a repeated write without a second entry; records that reached neither; entries
 * that a relay has consumed since. */
#include "sim/core/ledger/oracle_ledger.h"
#include "sim/core/ledger/oracle_set.h"

#include <inttypes.h>

struct entries_of_record {
    uint32_t count;
    uint32_t position; /* of the latest */
    uint32_t resource;
};

struct secondary {
    struct entries_of_record *records; /* by kin - 1 */
};

static void init(void *state, struct judge *judge)
{
    struct secondary *secondary = state;
    secondary->records =
        arena_take_zeroed(judge->arena, judge->log->record_count * sizeof(*secondary->records) + 1);
}

static void
on_entry(void *state, struct judge *judge, const struct journal_entry *entry, uint32_t position)
{
    struct secondary *secondary = state;
    if (entry->record == 0) {
        judge_violation(judge,
                        (struct violation){.class = FINDING_CORRUPT,
                                           .position = position,
                                           .subject_kind = SUBJECT_EFFECT,
                                           .subject = entry->value,
                                           .resource = entry->resource},
                        "the secondary output {resource} got a value that matches no record");
        return;
    }
    struct entries_of_record *entries =
        &secondary->records[ledger_record(judge->ledger, entry->record)->kin - 1];
    *entries = (struct entries_of_record){entries->count + 1, position, entry->resource};
}

static void judge_record(struct judge *judge, record_id id, const struct entries_of_record *entries)
{
    const struct ledger_record *kin = ledger_record(judge->ledger, id);
    const uint32_t due = judge->end == RUN_END_COMPLETE ? kin->members : kin->covered;
    /* Of equal records, which were stored is known only if all were written and none again. */
    const uint32_t wanted = kin->stored == due ? due : kin->stored > 0 && due > 0 ? 1 : 0;
    if (entries->count < wanted) {
        judge_violation(
            judge,
            (struct violation){.class = FINDING_DISCARDED, .position = POSITION_END, .record = id},
            "{record} reached the destination but not %s",
            judge->facts->secondary_output_or_null);
    } else if (judge->end == RUN_END_COMPLETE && entries->count > kin->stored) {
        judge_violation(judge,
                        (struct violation){.class = FINDING_UNEXPECTED_WRITE,
                                           .position = entries->position,
                                           .record = id,
                                           .resource = entries->resource},
                        "{record} was written to the secondary output {resource} %" PRIu32
                        " time(s), but to the destination %" PRIu32 " time(s)",
                        entries->count,
                        kin->stored);
    }
}

static void at_end(void *state, struct judge *judge)
{
    const struct secondary *secondary = state;
    for (record_id id = 1; id <= judge->log->record_count; id++) {
        if (ledger_record(judge->ledger, id)->kin == id) {
            judge_record(judge, id, &secondary->records[id - 1]);
        }
    }
}

static const char *obstacle(const struct judge_facts *facts, const struct source_log *log)
{
    (void)log;
    return facts->secondary_output_or_null == NULL ? "the sink has no secondary output" : NULL;
}

static const char *const mutants[] = {"m-sv-02", NULL};
static const uint16_t marks[] = {MARK_JUDGE_EFFECT, MARK_NONE};

const struct oracle_type oracle_secondary_complete = {
    .name = "secondary-complete",
    .sentence = "a secondary output, such as an outbox, gets the same records as the destination",
    .audience = ORACLE_ON_REQUEST,
    .harm = HARM_LOSS | HARM_DUPLICATE,
    .mutants = mutants,
    .marks = marks,
    .obstacle = obstacle,
    .kinds = KINDS(WORLD_SECONDARY),
    .state_size = sizeof(struct secondary),
    .init = init,
    .on_entry = on_entry,
    .at_end = at_end,
};
