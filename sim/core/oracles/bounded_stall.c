/* bounded-stall: the job's open transactions withhold nobody else's data for longer than
 * budgets.stall.
 *
 * A model journals another writer's data without a value: WORLD_HIDDEN when it is written and
 * WORLD_VISIBLE when it can be read. A run without such data is inconclusive.
 *
 * Claims: TX-BR-5, TX-BR-10, TX-BR-11. */
#include "sim/core/ledger/oracle_ledger.h"
#include "sim/core/ledger/oracle_set.h"
#include "sim/core/ledger/oracle_table.h"

#include <inttypes.h>

struct bounded_stall {
    struct oracle_table written_at; /* by resource and generation, while withheld */
    bool saw_writer;
};

static void
on_entry(void *state, struct judge *judge, const struct journal_entry *entry, uint32_t position)
{
    struct bounded_stall *stall = state;
    const uint64_t key = (uint64_t)entry->resource << 32 | entry->generation;
    if (entry->service != judge->facts->target_service || entry->value != 0 ||
        entry->request != 0) {
        return;
    }
    if (entry->kind == WORLD_HIDDEN) {
        *(nanos *)oracle_table_at(&stall->written_at, judge->arena, key, sizeof(nanos)) =
            entry->time;
        stall->saw_writer = true;
        return;
    }
    const nanos *written_at = oracle_table_find(&stall->written_at, key);
    if (written_at == NULL) {
        return;
    }
    const nanos waited = entry->time - *written_at;
    oracle_table_drop(&stall->written_at, key);
    if (waited > judge->facts->stall_bound) {
        judge_violation(judge,
                        (struct violation){.class = FINDING_STALLED_READERS,
                                           .position = position,
                                           .subject_kind = SUBJECT_EFFECT,
                                           .subject = entry->resource,
                                           .resource = entry->resource},
                        "another producer's data in {resource} was withheld for %" PRIu64
                        " ms; the bound is %" PRIu64 " ms",
                        waited / NANOS_PER_MS,
                        judge->facts->stall_bound / NANOS_PER_MS);
    }
}

static void at_end(void *state, struct judge *judge)
{
    const struct bounded_stall *stall = state;
    if (stall->written_at.count > 0) {
        judge_violation(judge,
                        (struct violation){.class = FINDING_STALLED_READERS,
                                           .position = POSITION_END,
                                           .subject_kind = SUBJECT_JOB},
                        "another producer's data is still withheld at the end");
    } else if (!stall->saw_writer) {
        judge_inconclusive(judge, POSITION_END, "no other producer wrote anything");
    }
}

static const char *obstacle(const struct judge_facts *facts, const struct source_log *log)
{
    (void)log;
    return facts->stall_bound == 0 ? "the scenario sets no budgets.stall" : NULL;
}

static const char *const mutants[] = {"m-tx-02", NULL};
static const uint16_t marks[] = {MARK_JUDGE_EFFECT, MARK_NONE};

const struct oracle_type oracle_bounded_stall = {
    .name = "bounded-stall",
    .sentence = "open transactions hold readers back no longer than the stated bound",
    .audience = ORACLE_ON_REQUEST,
    .harm = HARM_OTHER,
    .mutants = mutants,
    .marks = marks,
    .needs = EVIDENCE_TIMING,
    .obstacle = obstacle,
    .kinds = KINDS(WORLD_HIDDEN, WORLD_VISIBLE),
    .state_size = sizeof(struct bounded_stall),
    .at_end = at_end,
    .on_entry = on_entry,
};
