/* latest-per-key: each key ends as the last of its records left it.
 *
 * For services that keep one value for a key, which records replace and remove: "effectively-once (final)".
 * Judged at the end of a run whose work is all done. The last record of a key is the last by position in
 * its split that was neither skipped nor handed to the failure policy; what a row was before an update is
 * no change of its own. Where that record is a deletion, nothing may be there under the key, and else
 * nothing but its value. A key in several splits has no last record, and is not judged.
 *
 * A real client chooses the place of a row itself, so for it no other place may hold the key either.
 *
 * Claims: BQ-CDC-1, BQ-CDC-2, BQ-CDC-3. Mutants that must trip it: changes without their order (m-cd-02),
 * numbers that are compared as texts (m-cd-22).
 * Not to be flagged: older values on the way; a value that is written again; records without a key. */
#include "sim/core/audit.h"
#include "sim/core/ledger/oracle_ledger.h"
#include "sim/core/ledger/oracle_set.h"
#include "sim/core/ledger/oracle_table.h"
#include "sinks/base/digest.h"

struct key_state {
    record_id shown; /* whose value is there; 0: nothing is */
    record_id last;
    uint32_t places; /* resources that hold one of its records */
    bool is_late;    /* its last write landed after the sender had given it up or was replaced */
    bool has_late_place; /* such a write added a row for it */
    bool is_split;       /* its records are in several splits */
};

struct place {
    uint64_t key;     /* digest of the last key that it held */
    record_id record; /* 0: it is empty */
};

struct latest_per_key {
    struct oracle_table keys;      /* struct key_state by digest of the key */
    struct oracle_table resources; /* struct place by resource */
};

static struct key_state *
state_of(struct latest_per_key *latest, struct judge *judge, struct bytes key)
{
    return oracle_table_at(
        &latest->keys, judge->arena, digest_bytes(key), sizeof(struct key_state));
}

static bool is_late(const struct judge *judge, const struct journal_entry *entry)
{
    return judge->log->by_key && ledger_is_late(judge->ledger, entry);
}

static void vacate(struct latest_per_key *latest, const struct judge *judge, struct place *place)
{
    struct key_state *held =
        place->record == 0 ? NULL : oracle_table_find(&latest->keys, place->key);
    if (held != NULL) {
        held->places--;
        held->shown = judge->log->by_key && held->shown == place->record ? 0 : held->shown;
    }
    place->record = 0;
}

static void
on_entry(void *state, struct judge *judge, const struct journal_entry *entry, uint32_t position)
{
    (void)position;
    struct latest_per_key *latest = state;
    if (entry->service != judge->facts->target_service) {
        return;
    }
    if (entry->kind == WORLD_REMOVED || entry->kind == WORLD_EXPIRED) {
        struct place *place = oracle_table_find(&latest->resources, entry->resource);
        struct key_state *held =
            place == NULL ? NULL : oracle_table_find(&latest->keys, place->key);
        if (held != NULL) {
            vacate(latest, judge, place);
            held->is_late = is_late(judge, entry);
            held->shown = judge->log->by_key ? held->shown : 0;
        }
        return;
    }
    if (entry->record == 0 || entry->code == EFFECT_SHADOWED) {
        return;
    }
    const struct bytes key = judge->log->records[entry->record - 1].record.key;
    if (key.size > 0) {
        struct place *place =
            oracle_table_at(&latest->resources, judge->arena, entry->resource, sizeof(*place));
        vacate(latest, judge, place);
        *place = (struct place){digest_bytes(key), entry->record};
        struct key_state *held = state_of(latest, judge, key);
        held->shown = entry->record;
        held->is_late = is_late(judge, entry);
        held->has_late_place =
            (held->has_late_place && (held->places > 0 || entry->kind != WORLD_CREATED)) ||
            (held->is_late && entry->kind == WORLD_CREATED);
        held->places++;
    }
}

/* Whether a record says what its key is to be. */
static bool counts(const struct judge *judge, uint32_t index)
{
    const struct sink_record *record = &judge->log->records[index].record;
    const uint8_t outcome = judge->ledger->records[index].outcome;
    const bool is_bad = judge->log->by_key && judge->log->records[index].traits != 0;
    return record->key.size > 0 && record->change != SINK_UPDATE_BEFORE && !is_bad &&
           outcome != OUTCOME_SKIPPED && outcome != OUTCOME_FAILED && outcome != OUTCOME_DROPPED;
}

static void find_last(struct latest_per_key *latest, struct judge *judge)
{
    for (uint32_t i = 0; i < judge->log->record_count; i++) {
        if (!counts(judge, i)) {
            continue;
        }
        const struct sink_record *record = &judge->log->records[i].record;
        struct key_state *key = state_of(latest, judge, record->key);
        key->is_split =
            key->is_split ||
            (key->last != 0 && judge->log->records[key->last - 1].record.split != record->split);
        key->last = i + 1;
    }
}

static bool is_as_left(const struct judge *judge, const struct key_state *key)
{
    const struct ledger *ledger = judge->ledger;
    if (judge->log->records[key->last - 1].record.change == SINK_DELETE) {
        return key->shown == 0;
    }
    return key->shown != 0 &&
           ledger_record(ledger, key->shown)->kin == ledger_record(ledger, key->last)->kin;
}

static void at_end(void *state, struct judge *judge)
{
    struct latest_per_key *latest = state;
    if (audit_judge(judge, AUDIT_LATEST) || judge->end != RUN_END_COMPLETE) {
        return;
    }
    find_last(latest, judge);
    for (uint32_t i = 0; i < judge->log->record_count; i++) {
        if (!counts(judge, i)) {
            continue;
        }
        const struct key_state *key = state_of(latest, judge, judge->log->records[i].record.key);
        if (key->last == i + 1 && key->is_late && !is_as_left(judge, key) &&
            (judge->facts->excuses & EXCUSE_LATE_EFFECT) != 0) {
            judge_inconclusive(
                judge, POSITION_END, "a late write replaced the last change of a key");
            continue;
        }
        if (key->last == i + 1 && !key->is_split && !is_as_left(judge, key)) {
            judge_violation(
                judge,
                (struct violation){.class = FINDING_FINAL_VALUE,
                                   .position = POSITION_END,
                                   .record = key->last,
                                   .other = key->shown},
                key->shown == 0
                    ? "{record} is the last change of its key, but the destination holds nothing"
                    : "{record} is the last change of its key, but the destination holds {other}");
            continue;
        }
        const bool is_doubled =
            key->last == i + 1 && judge->log->by_key && key->places > (key->shown != 0 ? 1u : 0u);
        if (is_doubled && key->has_late_place &&
            (judge->facts->excuses & EXCUSE_LATE_EFFECT) != 0) {
            judge_inconclusive(judge, POSITION_END, "a late write added a second row for a key");
        } else if (is_doubled) {
            judge_violation(judge,
                            (struct violation){.class = FINDING_FINAL_VALUE,
                                               .position = POSITION_END,
                                               .record = key->last},
                            "{record} is the last change of its key, but another row or partition "
                            "still holds the key");
        }
    }
}

static const char *const mutants[] = {"m-cd-02", "m-cd-22", NULL};
static const uint16_t marks[] = {MARK_JUDGE_EFFECT, MARK_NONE};

const struct oracle_type oracle_latest_per_key = {
    .name = "latest-per-key",
    .sentence = "each key ends as the last of its records left it",
    .audience = ORACLE_ON_REQUEST,
    .harm = HARM_LOSS | HARM_DUPLICATE,
    .mutants = mutants,
    .marks = marks,
    .obstacle = oracle_needs_keys,
    .kinds = KINDS(WORLD_CREATED, WORLD_REPLACED, WORLD_REMOVED, WORLD_EXPIRED),
    .state_size = sizeof(struct latest_per_key),
    .on_entry = on_entry,
    .at_end = at_end,
};
