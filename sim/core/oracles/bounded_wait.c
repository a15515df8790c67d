/* bounded-wait: in an outage, the sink fails the job within budgets.wait.
 *
 * A job that tolerates failed checkpoints would otherwise look healthy for ever while it writes
 * nothing. The time counts while a checkpoint is pending, from the last sign of life: a call of the
 * sink, a stored record, a checkpoint or a restart. Judged whenever an outage fails a request.
 *
 * Not to be flagged: a sink that retries in the background while its checkpoints complete; the last
 * attempt, which may begin just before the bound and is given a tenth of it and two minutes. */
#include "sim/core/ledger/oracle_ledger.h"
#include "sim/core/ledger/oracle_set.h"

#include <inttypes.h>

struct bounded_wait {
    nanos since;
    uint32_t pending; /* the last checkpoint, or 0 if it has ended */
};

static void
on_entry(void *state, struct judge *judge, const struct journal_entry *entry, uint32_t position)
{
    struct bounded_wait *wait = state;
    const nanos bound = judge->facts->wait_bound;
    if (entry->kind == HOST_CHECKPOINT_TRIGGERED) {
        wait->pending = entry->checkpoint;
    } else if (entry->kind == HOST_CHECKPOINT_COMPLETED || entry->kind == HOST_CHECKPOINT_ABORTED) {
        wait->pending = entry->checkpoint == wait->pending ? 0 : wait->pending;
    }
    if (entry->kind != HOST_INJECTED) {
        wait->since = entry->time;
    } else if (entry->code == FAULT_OUTAGE && wait->pending != 0 &&
               entry->time - wait->since > bound + bound / 10 + MINUTES(2)) {
        judge_violation(judge,
                        (struct violation){.class = FINDING_STUCK,
                                           .position = position,
                                           .subject_kind = SUBJECT_JOB},
                        "the sink has waited %" PRIu64
                        " s for a service that is down, but should give up after %" PRIu64 " s",
                        (entry->time - wait->since) / NANOS_PER_S,
                        bound / NANOS_PER_S);
    }
}

static const char *obstacle(const struct judge_facts *facts, const struct source_log *log)
{
    (void)log;
    return facts->wait_bound == 0 ? "it is not declared when the sink gives up (budgets.wait)"
                                  : NULL;
}

static const char *const mutants[] = {"m-bw-01", NULL};
static const uint16_t marks[] = {MARK_NONE};

const struct oracle_type oracle_bounded_wait = {
    .name = "bounded-wait",
    .sentence = "in an outage, the sink fails the job within the stated bound",
    .audience = ORACLE_ON_REQUEST,
    .harm = HARM_OTHER,
    .mutants = mutants,
    .marks = marks,
    .needs = EVIDENCE_CHECKPOINTS | EVIDENCE_TIMING,
    .obstacle = obstacle,
    .kinds = KINDS(HOST_INJECTED,
                   HOST_CHECKPOINT_TRIGGERED,
                   HOST_CHECKPOINT_COMPLETED,
                   HOST_CHECKPOINT_ABORTED,
                   HOST_CALL,
                   HOST_RECORD,
                   HOST_BARRIER,
                   HOST_HALF_FAILED,
                   WORLD_CREATED,
                   WORLD_REPLACED),
    .state_size = sizeof(struct bounded_wait),
    .on_entry = on_entry,
};
