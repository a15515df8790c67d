/* The rule for leftover transactions; recovery.h says what is at stake. */
#include "sinks/generic/two_phase/recovery.h"

/* The state that speaks for a subtask index, or NULL if another subtask holds it. Indexes beyond
 * the checkpoint's parallelism come from a larger attempt that never completed a checkpoint. */
static const struct two_phase_id *state_for(const struct two_phase_recovery *recovery,
                                            uint32_t subtask)
{
    for (uint32_t i = 0; i < recovery->state_count; i++) {
        if (recovery->states[i].subtask == subtask % recovery->states[i].parallelism) {
            return &recovery->states[i];
        }
    }
    return NULL;
}

/* Exactly one subtask is responsible for each transaction. At the current parallelism it is the
 * one with the same index, because the others may be running while this one restarts alone. */
static bool is_responsible(const struct two_phase_recovery *recovery,
                           const struct two_phase_id *found)
{
    const struct two_phase_id *self = &recovery->self;
    if (!recovery->restored ||
        (found->job == self->job && found->parallelism == self->parallelism)) {
        return found->subtask % self->parallelism == self->subtask;
    }
    return state_for(recovery, found->subtask) != NULL;
}

/* For ids whose `job` has only its TWO_PHASE_JOB_ID_BITS. */
static enum two_phase_ruling rule(const struct two_phase_recovery *recovery,
                                  const struct two_phase_id *found)
{
    if (!is_responsible(recovery, found)) {
        return TWO_PHASE_KEEP;
    }
    const struct two_phase_id *state = state_for(recovery, found->subtask);
    const bool took_checkpoint = state != NULL && state->job == found->job;
    /* A committer commits what it restores before its first barrier, so a checkpoint holds only
     * transactions of the attempt that took it. */
    if (took_checkpoint && found->attempt == state->attempt && found->number < state->number) {
        return TWO_PHASE_KEEP;
    }
    if (found->job == recovery->self.job) {
        return found->attempt < recovery->self.attempt ? TWO_PHASE_ABORT : TWO_PHASE_KEEP;
    }
    return took_checkpoint ? TWO_PHASE_ABORT : TWO_PHASE_ABORT_IF_CURRENT;
}

enum two_phase_ruling two_phase_rule(const struct two_phase_recovery *recovery,
                                     const struct two_phase_id *found)
{
    const struct two_phase_id *restored = state_for(recovery, found->subtask);
    struct two_phase_id state = {0};
    if (restored != NULL) {
        state = *restored;
    }
    struct two_phase_id id = *found;
    struct two_phase_recovery view = {.self = recovery->self,
                                      .restored = recovery->restored,
                                      .states = &state,
                                      .state_count = restored == NULL ? 0 : 1};
    if (state.job != id.job) {
        state.number = 0; /* the checkpoint owns nothing of another writer's */
    }
    state.job &= TWO_PHASE_JOB_ID_BITS;
    id.job &= TWO_PHASE_JOB_ID_BITS;
    view.self.job &= TWO_PHASE_JOB_ID_BITS;
    const enum two_phase_ruling ruling = rule(&view, &id);
    if (ruling != TWO_PHASE_KEEP || !recovery->can_defer || found->job == recovery->self.job) {
        return ruling;
    }
    /* What looks like a successor's may be of an earlier submission with the same job id. */
    view.self.attempt = UINT32_MAX;
    return rule(&view, &id) == TWO_PHASE_ABORT ? TWO_PHASE_ABORT_IF_CURRENT : TWO_PHASE_KEEP;
}
