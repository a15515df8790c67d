/* effectively-once: a request may be repeated, but identity and operation make the observable result
 * that of one write.
 *
 * Judged at every effect of the reader class: by creations at the target service over all resources
 * and generations (class 0), else by what the class sees at one time. Never by answers: two OK for
 * one name are no two tasks. Equal payloads are a multiset: at most as many as records.
 *
 * Claims: CT-AL-2, CT-AL-3, CT-AL-4, CT-AL-6, CT-EO-20. Mutants that must trip it: a retry under a
 * new name (m-ct-02), a missing key that falls back to no name (m-ct-05), and all that break
 * exactly-once-write.
 * Not to be flagged: a replacement of a resource by the same record; a creation that was refused as
 * existing; two answers OK. */
#include "sim/core/audit.h"
#include "sim/core/ledger/oracle_ledger.h"
#include "sim/core/ledger/oracle_once.h"
#include "sim/core/ledger/oracle_set.h"

static void
on_entry(void *state, struct judge *judge, const struct journal_entry *entry, uint32_t position)
{
    (void)state;
    once_judge_effect(judge, entry, position);
}

static void at_end(void *state, struct judge *judge)
{
    (void)state;
    (void)audit_judge(judge, AUDIT_EXCESSES);
}

static const char *const mutants[] = {"m-cs-03", "m-cs-04", "m-ct-02", "m-ct-05", NULL};
static const uint16_t marks[] = {MARK_JUDGE_EFFECT, MARK_NONE};

const struct oracle_type oracle_effectively_once = {
    .name = "effectively-once",
    .sentence = "the observable result of each record is that of one write",
    .audience = ORACLE_FOR_EFFECTIVELY_ONCE,
    .harm = HARM_DUPLICATE,
    .is_basic = true,
    .served = ORACLE_SERVED_WITH_KEYS,
    .mutants = mutants,
    .marks = marks,
    .kinds = KINDS(WORLD_CREATED, WORLD_VISIBLE),
    .kinds_unusual = KINDS(WORLD_CREATED, WORLD_VISIBLE),
    .on_entry = on_entry,
    .at_end = at_end,
};
