/* partition-atomic: what one commit request adds to one partition or file becomes visible at once.
 *
 * Weaker than atomic-visibility, which asks this of a whole checkpoint across all resources.
 *
 * Claims: TX-BR-7, TX-BR-7c. */
#include "sim/core/ledger/oracle_ledger.h"
#include "sim/core/ledger/oracle_set.h"
#include "sim/core/ledger/oracle_table.h"

struct part {
    uint64_t event; /* in which its first record became visible */
    record_id first;
};

static void
on_entry(void *state, struct judge *judge, const struct journal_entry *entry, uint32_t position)
{
    if (!judge->ledger->effect || entry->request == 0) {
        return;
    }
    const uint64_t event = judge->world->sched->stepped;
    struct part *part = oracle_table_at(
        state, judge->arena, (uint64_t)entry->request << 32 | entry->resource, sizeof(*part));
    if (part->first == 0) {
        *part = (struct part){event, entry->record};
    } else if (part->event != event) {
        judge_violation(
            judge,
            (struct violation){.class = FINDING_PARTIAL_COMMIT,
                               .position = position,
                               .record = entry->record,
                               .resource = entry->resource,
                               .other = part->first},
            "{record} became visible in {resource} later than {other} of the same transaction");
    }
}

static const char *const mutants[] = {"m-tx-03", NULL};
static const uint16_t marks[] = {MARK_JUDGE_EFFECT, MARK_NONE};

const struct oracle_type oracle_partition_atomic = {
    .name = "partition-atomic",
    .sentence = "within one partition or file, a commit becomes visible all at once",
    .audience = ORACLE_ON_REQUEST,
    .harm = HARM_DUPLICATE,
    .mutants = mutants,
    .marks = marks,
    .kinds = KINDS(WORLD_CREATED, WORLD_REPLACED, WORLD_VISIBLE),
    .state_size = sizeof(struct oracle_table),
    .on_entry = on_entry,
};
