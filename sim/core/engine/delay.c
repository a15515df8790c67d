#include "sim/core/engine/delay.h"

#include "sim/core/engine/delay_cost.h"
#include "sim/core/engine/engine.h"

#define CYCLE 2u /* the first one in which a restore has something to commit again */

/* Allowances of the first step and of later ones. Work is counted in requests. */
#define WORK_FIRST         24u
#define WORK_LATER         6u
#define WORK_EXCESS_OUTAGE 16u
#define WORK_EXCESS        1000u
#define EVENTS_PER_WORK    16u
#define TICKS_FIRST        3u
#define TICKS_LATER        1u

#define LEAP_GROWTH   4u
#define LEAP_COST     MS(100) /* of the processor, times the square of the steps */
#define LEAP_COST_MAX SECONDS(3)

/* An idle job has this many checkpoints at their true interval before its input returns. */
#define IDLE_TAIL_TICKS 2u

const char *const delay_kind_names[] = {"none",
                                        "downtime",
                                        "outage",
                                        "lost_responses",
                                        "slow_checkpoint",
                                        "idle",
                                        "restart_loop",
                                        NULL};
const char *const delay_moment_names[] = {
    "barrier", "before_checkpoint", "before_commit", "in_commit", NULL};

const char *const delay_clocks_names[] = {"right", "back", "ahead", NULL};

static bool is_active(const struct job *job, enum delay_kind kind)
{
    return job->delay.phase == DELAY_ACTIVE && job->config->delay.kind == kind;
}

static bool is_service_down(const struct job *job)
{
    return is_active(job, DELAY_OUTAGE) || is_active(job, DELAY_LOST_RESPONSES);
}

static uint64_t work_done(const struct world *world)
{
    return world->kind_counts[WIRE_ISSUED] + world->sched->stepped / EVENTS_PER_WORK;
}

static uint32_t writes_done(const struct world *world)
{
    const uint32_t *counts = world->kind_counts;
    return counts[WORLD_CREATED] + counts[WORLD_REPLACED] + counts[WORLD_VISIBLE];
}

static nanos later(nanos one, nanos other)
{
    return one > other ? one : other;
}

/* --- clocks ------------------------------------------------------------------------------------ */

static void move_clock(struct job *job, uint32_t node, int64_t by)
{
    const bool is_ahead =
        (job->config->delay.clocks == DELAY_CLOCKS_BACK) == (job->delay.phase == DELAY_AHEAD);
    clock_jump(&job->world->nodes[node].clock, world_now(job->world), is_ahead ? by : -by);
}

void delay_set_clock(struct job *job, uint32_t node)
{
    clock_init(&job->world->nodes[node].clock);
    move_clock(job, node, job->config->clock_offset_max + job->config->clock_jump);
}

static void jump_clocks(struct job *job)
{
    for (uint32_t i = 0; i < job->subtasks; i++) {
        move_clock(job, job->task_nodes[i], 2 * job->config->clock_jump);
    }
    for (uint32_t i = 0; !job_is_chained(job) && i < job->committer_count; i++) {
        move_clock(job, job->committer_nodes[i], 2 * job->config->clock_jump);
    }
}

/* --- beginning and end ------------------------------------------------------------------------- */

static bool is_in_tail(const struct job *job)
{
    return job->delay.step > job->config->delay.steps;
}

/* Holding up a sink that would soon give up lengthens its retry budget, so finer steps allow much more. */
static void allow_work(struct job *job, bool is_fresh)
{
    const uint64_t steps = job->config->delay.steps;
    const uint64_t fresh = is_service_down(job) ? WORK_LATER * steps * steps : WORK_FIRST;
    const uint64_t allowed = work_done(job->world) + (is_fresh ? fresh : WORK_LATER);
    job->delay.work_allowed = allowed > job->delay.work_allowed ? allowed : job->delay.work_allowed;
}

static void begin_step(struct job *job)
{
    struct delay *delay = &job->delay;
    const uint32_t steps = job->config->delay.steps;
    const nanos tail = is_active(job, DELAY_IDLE)
                           ? nanos_mul(job->config->checkpoint_interval, IDLE_TAIL_TICKS)
                           : 0;
    const nanos stepped = nanos_sub(delay->end - delay->begin, tail);
    const bool is_first = delay->step == 0;
    delay->step++;
    delay->step_end = is_in_tail(job)
                          ? delay->end
                          : delay->begin + stepped - stepped / steps * (steps - delay->step);
    allow_work(job, is_first || job->stop != STOP_NONE);
    delay->ticks_left = is_first ? TICKS_FIRST : TICKS_LATER;
    (void)job_schedule(job, job->coordinator_node, ENGINE_DELAY, delay->step_end, 0, 0);
}

static void note_fault(struct job *job, enum fault_kind kind)
{
    job_note(job,
             (struct journal_entry){.kind = HOST_INJECTED,
                                    .code = (uint8_t)kind,
                                    .lane = lane_make(LANE_COORDINATOR, 0),
                                    .attempt = job->attempt,
                                    .a = job->config->delay.length});
}

/* An operator may be in the middle of a step, so the crash comes after the present event. */
static void ask_for_crash(struct job *job)
{
    job->delay.is_crash_due = true;
}

static void begin(struct job *job)
{
    struct delay *delay = &job->delay;
    const enum delay_kind kind = job->config->delay.kind;
    delay->phase = DELAY_ACTIVE;
    delay->begin = world_now(job->world);
    delay->end = nanos_add(delay->begin, job->config->delay.length);
    delay->stays_down = kind == DELAY_DOWNTIME;
    fault_lasts_until(job->world->fault, delay->end);
    if (job->config->delay.clocks != DELAY_CLOCKS_TRUE) {
        jump_clocks(job);
    }
    begin_step(job);
    if (is_service_down(job)) {
        job->world->outage =
            kind == DELAY_OUTAGE ? WORLD_OUTAGE_REFUSES : WORLD_OUTAGE_LOSES_RESPONSES;
        note_fault(job, FAULT_OUTAGE);
    } else if (kind == DELAY_SLOW_CHECKPOINT) {
        note_fault(job, FAULT_NOTICE_LATE);
    } else if (kind != DELAY_IDLE) {
        ask_for_crash(job);
    }
}

static void end(struct job *job, enum delay_phase phase)
{
    job->delay.phase = phase;
    job->world->outage = WORLD_OUTAGE_NONE;
    job->world->has_late_requests = job->config->delay.has_late_requests;
}

void delay_event(struct job *job)
{
    if (job->delay.phase != DELAY_ACTIVE) {
        return;
    }
    if (world_now(job->world) >= job->delay.end) {
        job->delay.is_crash_due = is_active(job, DELAY_RESTART_LOOP); /* its last failure */
        end(job, DELAY_OVER);
    } else {
        begin_step(job);
    }
}

static bool is_ahead(const struct job *job)
{
    return job->config->delay.kind != DELAY_NONE && job->delay.phase == DELAY_AHEAD && !job->healed;
}

void delay_reach(struct job *job, enum delay_moment moment, uint32_t cycle)
{
    const struct delay_config *config = &job->config->delay;
    if (!is_ahead(job) || config->kind == DELAY_IDLE || cycle < CYCLE) {
        return;
    }
    if (config->moment == moment) {
        begin(job);
    } else if (config->moment == DELAY_IN_COMMIT && moment == DELAY_BEFORE_COMMIT &&
               !job->delay.awaits_write) {
        job->delay.awaits_write = true;
        job->delay.writes_before = writes_done(job->world);
    }
}

/* --- what waits -------------------------------------------------------------------------------- */

nanos delay_checkpoint(struct job *job, uint32_t cycle)
{
    delay_reach(job, DELAY_BEFORE_CHECKPOINT, cycle);
    if (is_active(job, DELAY_RESTART_LOOP)) {
        ask_for_crash(job);
    }
    if (job->delay.is_crash_due) {
        return TIME_NEVER;
    }
    return is_active(job, DELAY_SLOW_CHECKPOINT) ? job->delay.end : 0;
}

bool delay_fails_offset_commit(struct job *job)
{
    const uint32_t cycle = ++job->delay.offset_commits;
    delay_reach(job, DELAY_AT_BARRIER, cycle);
    if (delay_checkpoint(job, cycle) > world_now(job->world)) {
        return true;
    }
    delay_reach(job, DELAY_BEFORE_COMMIT, cycle);
    return false;
}

nanos delay_input(struct job *job)
{
    if (is_ahead(job) && job->config->delay.kind == DELAY_IDLE &&
        job->emitted_left <= (job->config->log->record_count - job->config->log->spare_count) / 3) {
        begin(job);
    }
    return is_active(job, DELAY_IDLE) ? job->delay.end : 0;
}

nanos delay_tick(struct job *job)
{
    struct delay *delay = &job->delay;
    if (delay->phase != DELAY_ACTIVE || is_in_tail(job) || is_active(job, DELAY_RESTART_LOOP)) {
        return 0;
    }
    /* An attempt that is still starting must not miss its first checkpoint. */
    if (delay->ticks_left == 0) {
        return job->tasks[0].running || is_service_down(job) ? delay->step_end : 0;
    }
    delay->ticks_left -= job->tasks[0].running || is_service_down(job) ? 1 : 0;
    return 0;
}

/* An attempt can do nothing while the service is down, so none starts. */
nanos delay_restart(struct job *job, nanos due)
{
    const struct delay *delay = &job->delay;
    /* Attempts that last for much of a step keep their own rhythm. */
    const struct job_config *config = job->config;
    const nanos attempt = nanos_add(config->checkpoint_interval, config->checkpoint_timeout);
    if (delay->phase != DELAY_ACTIVE) {
        return due;
    }
    if (is_active(job, DELAY_SLOW_CHECKPOINT) &&
        config->delay.length / config->delay.steps < 2 * attempt) {
        job->delay.ticks_left = TICKS_FIRST;
        return due;
    }
    return later(due, is_service_down(job) ? delay->end : delay->step_end);
}

/* While the service responds, a call that is under way must not be held up. */
static bool is_between_calls(const struct job *job)
{
    bool is_between = true;
    for (uint32_t i = 0; i < job->pending_count; i++) {
        is_between &= job->pending[i].completing;
    }
    for (uint32_t i = job->first_live; i < job->half_count; i++) {
        const struct half *half = job->halves[i];
        is_between &= half->gone || half_is_idle(half);
    }
    return is_between;
}

const struct delay *delay_of(const struct world *world)
{
    const struct job *job = world->fault->moment_context;
    return &job->delay;
}

/* Leaps grow gradually, so that one which costs too much shows before one which looks like a hang. */
static nanos next_wakeup(const struct delay *delay, nanos due)
{
    nanos elapsed = HOURS(1);
    while (delay->begin + elapsed < due && delay->begin + elapsed < delay->step_end) {
        elapsed *= LEAP_GROWTH;
    }
    return time_limit_shorter(delay->begin + elapsed, delay->step_end);
}

bool delay_affords(struct world *world, nanos processor_time)
{
    struct job *job = world->fault->moment_context;
    const uint64_t steps = job->config->delay.steps;
    if (job->delay.phase == DELAY_ACTIVE &&
        processor_time > time_limit_shorter(LEAP_COST * steps * steps, LEAP_COST_MAX)) {
        end(job, DELAY_ABANDONED);
    }
    return job->delay.phase != DELAY_ABANDONED;
}

nanos delay_timer(const struct world *world, nanos due)
{
    const struct job *job = world->fault->moment_context;
    const bool waits =
        job->delay.phase == DELAY_ACTIVE && job->stop == STOP_NONE && !job->finished &&
        !is_in_tail(job) && work_done(world) >= job->delay.work_allowed &&
        !is_active(job, DELAY_RESTART_LOOP) && (is_service_down(job) || is_between_calls(job));
    return waits ? later(due, next_wakeup(&job->delay, due)) : due;
}

/* --- after each event -------------------------------------------------------------------------- */

/* A Kafka Connect task that keeps its own offsets never commits any, so time stands in for them. */
static void look_for_write(struct job *job)
{
    if (job->group_or_null != NULL && job->delay.offset_commits == 0 &&
        job->config->delay.moment == DELAY_IN_COMMIT) {
        delay_reach(job,
                    DELAY_BEFORE_COMMIT,
                    (uint32_t)(world_now(job->world) / job->config->checkpoint_interval));
    }
    if (is_ahead(job) && job->delay.awaits_write &&
        writes_done(job->world) > job->delay.writes_before) {
        begin(job);
    }
}

/* A sink that retries without a timer cannot be held back. In an outage it is stopped instead. */
static void limit_work(struct job *job)
{
    struct delay *delay = &job->delay;
    const uint64_t work = work_done(job->world);
    if (is_service_down(job)) {
        if (job->stop == STOP_NONE && work > delay->work_allowed + WORK_EXCESS_OUTAGE) {
            delay->stays_down = true;
            ask_for_crash(job);
        }
    } else if (work > delay->work_allowed + WORK_EXCESS) {
        end(job, DELAY_ABANDONED);
    }
}

enum delay_phase job_advance_delay(struct job *job)
{
    struct delay *delay = &job->delay;
    if (delay->phase == DELAY_AHEAD) {
        look_for_write(job);
    } else if (delay->phase == DELAY_ACTIVE && (job->finished || job->failed)) {
        end(job, DELAY_OVER);
    } else if (delay->phase == DELAY_ACTIVE) {
        limit_work(job);
    }
    if (delay->is_crash_due && job->stop == STOP_NONE && !job->finished && !job->failed) {
        crash_all(job, delay->stays_down ? nanos_sub(delay->end, world_now(job->world)) : 0);
    }
    delay->is_crash_due = false;
    return delay->phase;
}
