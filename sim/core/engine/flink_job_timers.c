/* A job may hold rows for hours, until a timer fires. Waiting that long would take thousands of checkpoints. So once
 * the job is quiet, its wall clock jumps from each timer to the next. State expires meanwhile, as it would. */
#include "sim/core/engine/feed_state.h"

#define PATIENCE_MIN MINUTES(5) /* a nearer timer is waited for, so that faults can meet it */
#define EXACT_JUMPS  48u
#define JUMPS_MAX    96u /* a timer may set the next for ever; the later jumps grow by a quarter */
#define JUMP_MAX     DAYS(400)

void flink_job_note_timers(struct feed *feed)
{
    feed->flink.timers.exist = true;
}

void flink_job_note_silent_sink(struct feed *feed, bool is_silent)
{
    feed->flink.timers.has_silent_sink = is_silent;
}

nanos flink_job_clock_jump(const struct feed *feed)
{
    return feed->flink.timers.jump;
}

bool flink_job_timers_are_pending(const struct feed *feed, uint32_t unstored, nanos patience)
{
    const struct flink_job_habits *habits = &feed->plan.habits.job;
    const struct flink_job_timers *timers = &feed->flink.timers;
    return !timers->are_ordered &&
           (habits->is_known ? habits->needs_jump
                             : timers->exist && patience >= PATIENCE_MIN &&
                                   (unstored > 0 || timers->has_silent_sink));
}

void flink_job_timers_order(struct feed *feed)
{
    struct flink_job_timers *timers = &feed->flink.timers;
    timers->effects = timers->jumps == 0 ? feed->effects : timers->effects;
    timers->are_ordered = timers->are_firing = true;
    timers->fired_at = world_now(feed->job->world);
    feed->flink.order = FLINK_JOB_FIRE_TIMERS;
}

void flink_job_timers_see_fired(struct feed *feed, nanos next)
{
    struct flink_job_timers *timers = &feed->flink.timers;
    timers->fired_at = world_now(feed->job->world);
    timers->are_firing &=
        next > 0 && timers->jumps < JUMPS_MAX && nanos_add(timers->jump, next) <= JUMP_MAX;
    if (timers->are_firing) {
        const nanos least = timers->jumps++ < EXACT_JUMPS ? 0 : timers->jump / 4;
        timers->jump += next > least ? next : least;
        feed->flink.order = FLINK_JOB_FIRE_TIMERS;
    }
}
