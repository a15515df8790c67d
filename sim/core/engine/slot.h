/* Slots: subtasks whose host runs a whole job graph of Flink's own tasks.
 *
 * The engine's writer is the first task of a slot. The tasks that it feeds run beside it, so a slot
 * acknowledges a checkpoint apart from its writer's barrier. Flink's committer keeps the committables.
 * The host reports what happens to them by number, and the engine keeps the journal and the checkpoint
 * store as it does for its own committers. What a replaced attempt reports is ignored. */
#ifndef SIM_CORE_ENGINE_SLOT_H
#define SIM_CORE_ENGINE_SLOT_H

#include "sim/core/history/store.h"

/* Committables of a run, by their numbers from 1. */
struct slot_committables {
    const uint32_t *numbers;
    uint32_t count;
};

/* The checkpoint of the barrier that its writer has just been given. */
const struct stored_checkpoint *slot_barrier(const struct sink_env *env);

/* The journal's number of the checkpoint that it is restored from; 0 if there is none. */
uint32_t slot_restored(const struct sink_env *env);

/* Whether the job may end or stop after the notification that its writer has just been given. */
bool slot_notice_is_final(const struct sink_env *env);

/* Whether, after such a notification, a later checkpoint could have one of its tasks as finished. */
bool slot_may_finish_apart(const struct sink_env *env);

/* That notification reaches only its first task, so the others need another checkpoint. */
void slot_lose_notice(const struct sink_env *env);

/* The earliest event time of the records that it may still get; TIME_NEVER if there are none. */
nanos slot_earliest_input(const struct sink_env *env);

/* No edge or coordinator joins the slots, so each is a failover region. */
void slot_allow_regions(const struct sink_env *env);

/* The job to which its attempt belongs. */
struct slot_job {
    uint32_t submission;
    uint32_t manager;            /* changes whenever Flink would create the coordinators again */
    bool follows_global_failure; /* otherwise a failover leaves the coordinators as they are */
    bool follows_own_failure;    /* rather than a crash or a stop */
    bool is_ending;              /* its tasks are closed because they have finished */
};
struct slot_job slot_job(const struct sink_env *env);

/* A coordinator has refused the snapshot for a checkpoint, given by the journal's number. */
void slot_decline(const struct sink_env *env, uint32_t checkpoint);

/* If an event of a coordinator does not reach its task, Flink fails that task. */
bool slot_may_lose_event(const struct sink_env *env);
void slot_lose_event(const struct sink_env *env);

/* Whether the calls, requests and failures that follow are those of its committer. */
void slot_act_as_committer(const struct sink_env *env, bool is_committer);

/* `checkpoint` is the number that the sink sees. */
void slot_receive(const struct sink_env *env, struct slot_committables list, uint64_t checkpoint);
void slot_restore(const struct sink_env *env, struct slot_committables list);
void slot_commit(const struct sink_env *env, struct slot_committables list);

/* `signals` has an enum sink_signal for each committable. */
void slot_commit_returned(const struct sink_env *env,
                          struct slot_committables list,
                          const uint8_t *signals);

/* All its tasks have taken their snapshots. `checkpoint` is the journal's number; in batch mode it is
 * ignored. `has_state`: something other than these committables could hold a record. */
void slot_acknowledge(const struct sink_env *env,
                      uint32_t checkpoint,
                      struct slot_committables list,
                      bool has_state);

#endif
