/* rolled-back: after a restore, the destination holds no record that comes after the restored
 * checkpoint.
 *
 * Judged at every start, for the records that will be read again. Unlike no-early-visibility it also
 * counts records that a newer checkpoint committed before an older one was restored. Equal payloads
 * cannot be attributed to one record and are not judged.
 *
 * Claim: BT-EO-5a. */
#include "sim/core/ledger/oracle_ledger.h"
#include "sim/core/ledger/oracle_set.h"

#include <inttypes.h>

static void
on_entry(void *state, struct judge *judge, const struct journal_entry *entry, uint32_t position)
{
    (void)state;
    const struct ledger *ledger = judge->ledger;
    for (uint32_t i = 0; i < ledger->batch_count; i++) {
        const record_id record = ledger->batch[i];
        if (ledger_kin(ledger, record)->members > 1) {
            judge_inconclusive(judge, position, "record %" PRIu32 " equals another", record);
        } else if (ledger_writes(ledger, record) > 0) {
            judge_violation(judge,
                            (struct violation){.class = FINDING_NO_ROLLBACK,
                                               .position = position,
                                               .record = record},
                            "{record} is still stored, although the restored checkpoint %" PRIu32
                            " precedes it",
                            entry->checkpoint);
        }
    }
}

static const char *const mutants[] = {"m-cs-01", NULL};
static const uint16_t marks[] = {MARK_JUDGE_EFFECT, MARK_JUDGE_RESTORE, MARK_NONE};

const struct oracle_type oracle_rolled_back = {
    .name = "rolled-back",
    .sentence = "after a restore, nothing that follows the restored checkpoint is stored",
    .audience = ORACLE_ON_REQUEST,
    .harm = HARM_DUPLICATE,
    .mutants = mutants,
    .marks = marks,
    .needs = EVIDENCE_CHECKPOINTS,
    .kinds = KINDS(HOST_JOB_STARTED, HOST_REGION_STARTED),
    .on_entry = on_entry,
};
