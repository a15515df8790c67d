#include "sim/hosted/exchange/job_manager.h"

#include "scenarios/read/contracts/sites.h"
#include "sim/core/engine/slot.h"
#include "sim/hosted/exchange/life_cycle.h"

void job_manager_extend_open(const struct hosted_operator *op, json_t *command)
{
    const struct sink_env *env = op->run.env_or_null;
    const struct slot_job job = slot_job(env);
    if (env->subtask == 0) {
        op->hosted->shared.run.first_slot = op->number;
    }
    /* clang-format off */
    (void)json_object_update_new(command, json_pack("{s:i,s:i,s:b}",
        "submission", (int)job.submission,
        "job_manager", (int)job.manager,
        "global_failover", job.follows_global_failure));
    /* clang-format on */
}

static void abandon_endpoint(struct hosted *hosted)
{
    if (hosted->shared.run.job_manager != 0) {
        attempt_move(&hosted_operator_at(hosted, hosted->shared.run.job_manager - 1)->run.state,
                     ATTEMPT_ABANDONED);
    }
    hosted->shared.run.job_manager = 0;
}

int job_manager_open_endpoint(struct hosted *hosted)
{
    abandon_endpoint(hosted);
    const struct hosted_operator *op = life_cycle_create(hosted, OPERATOR_JOB_MANAGER);
    hosted->shared.run.job_manager = op == NULL ? 0 : op->number;
    return op == NULL ? 0 : (int)guest_admit(&op->hosted->child, endpoint_port(op->endpoint));
}

bool job_manager_loses_event(const struct hosted_operator *op)
{
    const struct sink_env *env = op->run.env_or_null;
    const bool is_lost = slot_may_lose_event(env) && fault_pick(op->hosted->run.world->fault,
                                                                &hosted_sites[HOSTED_SITE_EVENT],
                                                                lane_make(LANE_TASK, env->subtask),
                                                                CHOICE_ALL) != 0;
    if (is_lost) {
        slot_lose_event(env);
    }
    return is_lost;
}

bool job_manager_must_survive(const struct hosted_operator *op)
{
    return op->hosted->shared.run.job_manager != 0 &&
           slot_job(op->run.env_or_null).follows_own_failure;
}

void job_manager_end(struct hosted *hosted)
{
    if (hosted->shared.run.job_manager != 0) {
        abandon_endpoint(hosted);
        hosted_say(hosted, json_pack("{s:s}", "op", "end_job"));
    }
}
