/* attempt-fenced: no half sends after its close or its end.
 *
 *   half     | sends       | CLOSE    | CLOSED | crashed
 *   ---------+-------------+----------+--------+--------
 *   running  | fine        | closing  | ended  | ended
 *   closing  | violation   | -        | ended  | ended
 *   ended    | violation   | -        | -      | -
 *
 * The engine drops what a closing half sends and says so; that counts as sent.
 *
 * Claims: BQ-EO-10, TX-2PC-7, CT-EO-1 (O24). Mutants that must trip it: sends after close (m-cs-17).
 * Not to be flagged: a replaced attempt that still runs and was not told to close; what it sent before
 * its close and lands later; cancels. */
#include "sim/core/ledger/oracle_ledger.h"
#include "sim/core/ledger/oracle_set.h"

static void report_send(struct judge *judge, const struct journal_entry *entry, uint32_t position)
{
    judge_violation(judge,
                    (struct violation){.class = FINDING_NOT_FENCED,
                                       .position = position,
                                       .subject_kind = SUBJECT_LANE,
                                       .subject = entry->lane},
                    "attempt %u sent a request after close",
                    (unsigned)entry->attempt);
}

static void
on_entry(void *state, struct judge *judge, const struct journal_entry *entry, uint32_t position)
{
    (void)state;
    if (entry->kind == HOST_CONTRACT) {
        if (entry->code == CONTRACT_SEND_AFTER_CLOSE || entry->code == CONTRACT_SEND_AFTER_CLOSED) {
            report_send(judge, entry, position);
        }
        return;
    }
    /* After 64 restarts a zombie's bit belongs to a successor; HOST_CONTRACT still covers it. */
    const bool has_own_bit = ledger_attempt_of(judge->ledger, entry->lane) - entry->attempt < 64;
    if (has_own_bit && ledger_has_ended(ledger_lane(judge->ledger, entry->lane), entry->attempt)) {
        report_send(judge, entry, position);
    }
}

static const char *const mutants[] = {"m-cs-17", NULL};
static const uint16_t marks[] = {MARK_NONE};

const struct oracle_type oracle_attempt_fenced = {
    .name = "attempt-fenced",
    .sentence = "no operator sends after close",
    .audience = ORACLE_FOR_ALL,
    .harm = HARM_DUPLICATE,
    .mutants = mutants,
    .marks = marks,
    .needs = EVIDENCE_SENDERS | EVIDENCE_INTENT,
    .kinds = KINDS(HOST_CONTRACT, WIRE_ISSUED),
    .kinds_unusual = KINDS(WIRE_ISSUED),
    .on_entry = on_entry,
};
