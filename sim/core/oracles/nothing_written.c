/* nothing-written: the sink sends requests, and none of them stores anything.
 *
 * For scenarios in which the service must decline every write. Unlike `refused`, it expects the
 * requests to be sent, so a run without any is inconclusive.
 *
 * Claims: BT-IA-3, BT-MK-5a. */
#include "sim/core/ledger/oracle_set.h"

#include <inttypes.h>

static void
on_entry(void *state, struct judge *judge, const struct journal_entry *entry, uint32_t position)
{
    bool *has_sent = state;
    if (entry->service != judge->facts->target_service) {
        return;
    }
    if (entry->kind == WIRE_ISSUED) {
        *has_sent = true;
    } else if (entry->request != 0) {
        judge_violation(judge,
                        (struct violation){.class = FINDING_UNEXPECTED_WRITE,
                                           .position = position,
                                           .subject_kind = SUBJECT_EFFECT,
                                           .subject = entry->resource},
                        "request %" PRIu32 " stored data",
                        entry->request);
    }
}

static void at_end(void *state, struct judge *judge)
{
    const bool *has_sent = state;
    if (!*has_sent) {
        judge_inconclusive(judge, POSITION_END, "the sink sent no request");
    }
}

static const char *const mutants[] = {"m-br-12", NULL};
static const uint16_t marks[] = {MARK_NONE};

const struct oracle_type oracle_nothing_written = {
    .name = "nothing-written",
    .sentence = "the service declines every write that the sink sends",
    .audience = ORACLE_ON_REQUEST,
    .harm = HARM_DUPLICATE,
    .mutants = mutants,
    .marks = marks,
    .kinds = KINDS(WIRE_ISSUED, WORLD_CREATED, WORLD_REPLACED),
    .wants_nothing = true,
    .state_size = sizeof(bool),
    .on_entry = on_entry,
    .at_end = at_end,
};
