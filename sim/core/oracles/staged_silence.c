/* staged-silence: no data request of an envelope leaves before its notice or its restore.
 *
 * Judged at every request of a staged sink that carries an identity: the envelope was in a request
 * list that was handed to the committer in the sender's own attempt, after a checkpoint that owns it
 * had completed or a restore had brought it back. The grant lasts for that attempt.
 *
 * Claims: CT-EO-1, CT-EO-2 (O9). Mutants that must trip it: a request at write or at the barrier
 * (m-cs-01), a request under an identity made afresh (m-cs-03).
 * Not to be flagged: retries of one commit; a request of a replaced attempt that still runs and was
 * granted before; requests without an identity (readback of the queue), or with one of their own, which
 * are of many envelopes; the failure policy's. */
#include "sim/core/ledger/oracle_ledger.h"
#include "sim/core/ledger/oracle_set.h"

#include <inttypes.h>

static void
on_entry(void *state, struct judge *judge, const struct journal_entry *entry, uint32_t position)
{
    (void)state;
    const struct ledger_identity *identity = judge->ledger->identity_or_null;
    const struct ledger_envelope *envelope = judge->ledger->envelope_or_null;
    if (!ledger_is_staged(judge->ledger, entry->attempt) || identity == NULL || identity->shared) {
        return;
    }
    if (envelope == NULL) {
        judge_violation(judge,
                        (struct violation){.class = FINDING_EARLY_COMMIT,
                                           .position = position,
                                           .subject_kind = SUBJECT_IDENTITY,
                                           .subject = entry->identity},
                        "request %" PRIu32 " carries a committable that was never staged",
                        entry->request);
    } else if (!ledger_is_granted(envelope, entry->attempt)) {
        judge_violation(judge,
                        (struct violation){.class = FINDING_EARLY_COMMIT,
                                           .position = position,
                                           .subject_kind = SUBJECT_IDENTITY,
                                           .subject = entry->identity,
                                           .record = envelope->record},
                        "request %" PRIu32
                        " sent {record} before attempt %u was asked to commit it",
                        entry->request,
                        (unsigned)entry->attempt);
    }
}

static const char *obstacle(const struct judge_facts *facts, const struct source_log *log)
{

    return facts->own_identities ? "a commit request does not identify its committables"
                                 : oracle_needs_committer(facts, log);
}

static const char *const mutants[] = {"m-cs-01", "m-cs-03", NULL};
static const uint16_t marks[] = {MARK_JUDGE_ENVELOPE_SENT, MARK_NONE};

const struct oracle_type oracle_staged_silence = {
    .name = "staged-silence",
    .sentence = "no committable is sent before its checkpoint-complete notification or restore",
    .audience = ORACLE_FOR_EXACTLY_ONCE,
    .harm = HARM_DUPLICATE,
    .mutants = mutants,
    .marks = marks,
    .needs = EVIDENCE_ALL,
    .obstacle = obstacle,
    .kinds = KINDS(WIRE_ISSUED),
    .kinds_unusual = KINDS(WIRE_ISSUED),
    .on_entry = on_entry,
};
