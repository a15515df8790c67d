/* no-expiry: the sink resolves each of its transactions before the service times it out.
 *
 * Exempt are a transaction that an already replaced attempt opened, which the recovery scan may
 * have come too early for, and whatever expires after the job has failed for good.
 *
 * Claims: TX-BR-4, TX-BR-9. */
#include "sim/core/ledger/oracle_ledger.h"
#include "sim/core/ledger/oracle_set.h"
#include "sim/core/ledger/oracle_table.h"

#include <inttypes.h>

struct opened {
    nanos at;
    bool is_judged;
};

static void
on_entry(void *state, struct judge *judge, const struct journal_entry *entry, uint32_t position)
{
    struct oracle_table *transactions = state;
    if (entry->service != judge->facts->target_service || entry->record != 0) {
        return;
    }
    struct opened *opened =
        oracle_table_at(transactions, judge->arena, entry->resource, sizeof(*opened));
    if (entry->kind == WORLD_CREATED) {
        opened->at = entry->time;
        opened->is_judged = entry->request != 0 && !ledger_is_replaced(judge->ledger, entry);
    } else if (opened->is_judged && !judge->ledger->failed) {
        judge_violation(judge,
                        (struct violation){.class = FINDING_EXPIRY,
                                           .position = position,
                                           .subject_kind = SUBJECT_EFFECT,
                                           .subject = entry->resource,
                                           .resource = entry->resource},
                        "{resource} timed out after %" PRIu64 " s, neither committed nor aborted",
                        (entry->time - opened->at) / SECONDS(1));
    }
}

static const char *const mutants[] = {"m-tx-01", NULL};
static const uint16_t marks[] = {MARK_JUDGE_EFFECT, MARK_NONE};

const struct oracle_type oracle_no_expiry = {
    .name = "no-expiry",
    .sentence = "no transaction of the sink times out",
    .audience = ORACLE_ON_REQUEST,
    .harm = HARM_LOSS,
    .mutants = mutants,
    .marks = marks,
    .needs = EVIDENCE_SENDERS | EVIDENCE_OUTCOME,
    .kinds = KINDS(WORLD_CREATED, WORLD_EXPIRED),
    .kinds_unusual = KINDS(WORLD_CREATED),
    .state_size = sizeof(struct oracle_table),
    .on_entry = on_entry,
};
