#include "sim/hosted/exchange/wall_clock.h"

#include "scenarios/read/contracts/sites.h"
#include "sim/core/engine/job.h"

/* Computing takes no virtual time, but no real process sees the same time for two rows. This is the
 * resolution of Java's Instant and Python's datetime. */
#define ROW_NS 1000

void wall_clock_extend_open(const struct hosted_operator *op, json_t *command)
{
    const struct hosted *hosted = op->hosted;
    const struct sink_env *env = op->run.env_or_null;
    const struct job_config *job = host_job(env);
    const uint8_t kind = hosted->type.sink.committer_kind;
    const bool commits = hosted->type.can->has_slots ? hosted->type.tasks.has_committer
                                                     : op->run.role == OPERATOR_COMMITTER;
    if (!commits || job->clock_offset_max == 0 || (job->chained && kind != SINK_COMMITTER_GLOBAL)) {
        return;
    }
    const uint32_t outcome = fault_pick(hosted->run.world->fault,
                                        &hosted_sites[HOSTED_SITE_CLOCK],
                                        lane_make(LANE_COMMITTER, env->subtask),
                                        CHOICE_ALL);
    const int64_t errors[] = {
        hosted->run.clock_error, -job->clock_offset_max, job->clock_offset_max};
    (void)json_object_set_new(
        command, "committer_skew", json_integer(errors[outcome] - hosted->run.clock_error));
}

void wall_clock_update(struct hosted_operator *op, const struct sink_event *event)
{
    struct hosted *hosted = op->hosted;
    const int64_t error = host_clock_error(op->run.env_or_null);
    hosted->child.time.wall_offset +=
        error - hosted->run.clock_error + (event->kind == SINK_EVENT_RECORD ? ROW_NS : 0);
    hosted->run.clock_error = error;
}
