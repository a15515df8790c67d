/* offset-durable: when a Kafka Connect task asks to commit an offset, every earlier record of that
 * partition is stored, filtered out, or tolerated as configured.
 *
 * Judged at the request, for the records that it covers newly: a commit that fails in this run could have
 * succeeded, and the task cannot tell.
 *
 * Not to be flagged: a record that another task or attempt stored; one that the worker's transforms
 * filtered out; a bad record, whose dead letter dead-letter-complete judges; a change that a later one
 * replaces; a commit that lags or goes backwards. */
#include "sim/core/ledger/oracle_ledger.h"
#include "sim/core/ledger/oracle_set.h"
#include "sim/core/ledger/oracle_table.h"

#include <inttypes.h>

/* The ledger keeps only the outcome of a record's last hand-over, and none that a zombie reports. */
struct offset_durable {
    struct oracle_table skipped;
};

static void
on_entry(void *state, struct judge *judge, const struct journal_entry *entry, uint32_t position)
{
    struct offset_durable *durable = state;
    if (entry->kind == HOST_SKIPPED) {
        (void)oracle_table_at(&durable->skipped, judge->arena, entry->record, sizeof(bool));
        return;
    }
    const struct ledger *ledger = judge->ledger;
    for (uint32_t i = 0; i < ledger->batch_count; i++) {
        const record_id record = ledger->batch[i];
        if (ledger_kin(ledger, record)->stored == 0 &&
            !ledger_record(ledger, record)->is_optional &&
            oracle_table_find(&durable->skipped, record) == NULL) {
            judge_violation(
                judge,
                (struct violation){.class = FINDING_LOSS, .position = position, .record = record},
                "the task asked to commit offset %" PRIu64 " of partition %" PRIu64
                " while {record} was not at the destination",
                entry->b,
                entry->a);
        }
    }
}

/* The patch is in sim/guest/java/connect-bugs. */
static const char *const mutants[] = {"m-kc-01", NULL};
static const uint16_t marks[] = {MARK_NONE};

const struct oracle_type oracle_offset_durable = {
    .name = "offset-durable",
    .sentence = "a task asks to commit an offset only when every earlier record is stored, "
                "filtered out or tolerated",
    .audience = ORACLE_ON_REQUEST,
    .harm = HARM_LOSS,
    .mutants = mutants,
    .marks = marks,
    .needs = EVIDENCE_RECORDS,
    .kinds = KINDS(HOST_OFFSET_COMMIT, HOST_SKIPPED),
    .state_size = sizeof(struct offset_durable),
    .on_entry = on_entry,
};
