/* value-stable: every time a record is written, it is written with the same value.
 *
 * An upsert hides a replay only if the replay computes the same row. value-intact cannot see the
 * difference when the record's own payload is in both versions.
 *
 * Claims: TX-UP-1, TX-DET-1, TX-DET-2. */
#include "sim/core/ledger/oracle_ledger.h"
#include "sim/core/ledger/oracle_set.h"
#include "sim/core/ledger/oracle_table.h"

static void
on_entry(void *state, struct judge *judge, const struct journal_entry *entry, uint32_t position)
{
    if (!judge->ledger->effect) {
        return;
    }
    uint64_t *first = oracle_table_at(state, judge->arena, entry->record, sizeof(*first));
    if (*first == 0) {
        *first = entry->value;
    } else if (*first != entry->value) {
        judge_violation(judge,
                        (struct violation){.class = FINDING_CHANGED_VALUE,
                                           .position = position,
                                           .record = entry->record},
                        "{record} was written again with another value, by attempt %u",
                        (unsigned)entry->attempt);
    }
}

static const char *obstacle(const struct judge_facts *facts, const struct source_log *log)
{
    (void)facts;
    return log->equal_payloads ? "records with equal payloads cannot be told apart" : NULL;
}

static const char *const mutants[] = {"m-tx-04", NULL};
static const uint16_t marks[] = {MARK_JUDGE_EFFECT, MARK_NONE};

const struct oracle_type oracle_value_stable = {
    .name = "value-stable",
    .sentence = "readers never see two values for one record",
    .audience = ORACLE_ON_REQUEST,
    .harm = HARM_DUPLICATE,
    .mutants = mutants,
    .marks = marks,
    .obstacle = obstacle,
    .kinds = KINDS(WORLD_CREATED, WORLD_REPLACED, WORLD_VISIBLE),
    .state_size = sizeof(struct oracle_table),
    .on_entry = on_entry,
};
