/* task-survives: a Kafka Connect task does not die of one transient failure.
 *
 * Connect does not restart a failed task, so its records wait until someone does. The engine restarts it all
 * the same, so that the other oracles can judge the rest of the run. The first death of a run is a violation
 * if nothing worse came before it than one failure that the catalogue calls transient. Rebalances and failed
 * offset commits belong to a task's normal life, and excuse nothing.
 *
 * Not to be flagged:
 *   - a death after a second failure, an outage, a permanent failure, or a fault outside the catalogue;
 *   - a death after a crash, unless that one failure followed the crash;
 *   - a death that restarts do not cure, such as at a rejected row, which liveness judges;
 *   - a death that breaks a rule of the contract, which that oracle reports. */
#include "sim/core/ledger/oracle_ledger.h"
#include "sim/core/ledger/oracle_set.h"
#include "sim/core/link/failure.h"

/* A request that is cancelled sooner has not timed out. */
#define TIMEOUT_MIN SECONDS(1)

struct task_survives {
    uint32_t death;  /* its position in the journal, or 0 */
    nanos failed_at; /* when that one failure came */
    bool has_met_failure;
    bool follows_crash;
    bool is_excused;
};

static bool is_transient(const struct judge *judge, const struct journal_entry *fault)
{
    const struct failure *failure =
        fault->generation == 0 ? NULL : failure_met(judge->world, fault);
    return failure != NULL && (failure->traits & FAILURE_TRANSIENT) != 0 &&
           fault->code != FAULT_OUTAGE && !failure_is_lasting(fault);
}

/* A slow response is no entry of the journal, but a failure for a client that gives up on it. */
static bool is_further_timeout(const struct task_survives *seen,
                               const struct judge *judge,
                               const struct journal_entry *cancellation)
{
    const struct ledger_request *request = ledger_request(judge->ledger, cancellation->request);
    return request != NULL && nanos_sub(cancellation->time, request->leaves_at) >= TIMEOUT_MIN &&
           (!seen->has_met_failure || request->leaves_at > seen->failed_at);
}

static void count_failure(struct task_survives *seen, nanos now, bool is_passing)
{
    seen->is_excused = seen->has_met_failure || !is_passing;
    seen->has_met_failure = true;
    seen->failed_at = now;
    seen->follows_crash = false;
}

static void
on_entry(void *state, struct judge *judge, const struct journal_entry *entry, uint32_t position)
{
    struct task_survives *seen = state;
    if (seen->is_excused || seen->death != 0) {
        return;
    }
    if (entry->kind == HOST_HALF_FAILED) {
        seen->death = position;
        seen->is_excused = seen->follows_crash;
    } else if (entry->kind == HOST_CONTRACT) {
        seen->is_excused = entry->code == CONTRACT_NOT_ASSIGNED;
    } else if (entry->kind == WIRE_CANCELLED) {
        if (is_further_timeout(seen, judge, entry)) {
            count_failure(seen, entry->time, true);
        }
    } else if (entry->code == FAULT_CRASH) {
        seen->follows_crash = true;
    } else {
        count_failure(seen, entry->time, is_transient(judge, entry));
    }
}

static void at_end(void *state, struct judge *judge)
{
    const struct task_survives *seen = state;
    if (seen->death != 0 && !seen->is_excused && judge->end == RUN_END_COMPLETE) {
        judge_violation(judge,
                        (struct violation){.class = FINDING_DEAD_TASK,
                                           .position = seen->death,
                                           .subject_kind = SUBJECT_JOB},
                        "a task died %s, and Connect does not restart it",
                        seen->has_met_failure ? "after one transient failure"
                                              : "although no failure was injected into a request");
    }
}

/* The patch is in sim/guest/java/connect-bugs. */
static const char *const mutants[] = {"m-kc-02", NULL};
static const uint16_t marks[] = {MARK_NONE};

const struct oracle_type oracle_task_survives = {
    .name = "task-survives",
    .sentence = "a Kafka Connect task does not die of one transient failure",
    .audience = ORACLE_ON_REQUEST,
    .harm = HARM_OTHER,
    .mutants = mutants,
    .marks = marks,
    .needs = EVIDENCE_OUTCOME,
    .kinds = KINDS(HOST_INJECTED, HOST_HALF_FAILED, HOST_CONTRACT, WIRE_CANCELLED),
    .state_size = sizeof(struct task_survives),
    .on_entry = on_entry,
    .at_end = at_end,
};
