#include "sim/core/engine/group_testkit.h"

#include "sinks/effects.h"

#define POLL_RECORDS_MAX 4u

struct toy_task {
    const struct sink_env *env;
    struct toy_group *group;
    struct group_offset positions[TOY_SPLIT_MAX]; /* of the partitions that it has */
    uint32_t count;
};

static enum err task_start(void *state, const struct sink_env *env)
{
    *(struct toy_task *)state = (struct toy_task){.env = env, .group = host_context(env)};
    return ERR_OK;
}

static struct group_offset *position_of(struct toy_task *task, uint32_t partition)
{
    uint32_t index = 0;
    while (index < task->count && task->positions[index].partition != partition) {
        index++;
    }
    CHECK(index < task->count);
    return &task->positions[index];
}

static void put(struct toy_task *task, const struct group_message *message)
{
    for (uint32_t i = 0; i < message->range_count; i++) {
        const struct group_range *range = &message->ranges[i];
        for (uint32_t k = 0; k < range->count; k++) {
            group_note_record(task->env, range->first + k, HOST_RECORD);
            group_note_record(task->env, range->first + k, HOST_ACCEPTED);
        }
        position_of(task, range->at.partition)->offset += range->count;
    }
    if (!task->group->never_commits) {
        const struct group_commit_response response =
            group_commit(task->env, task->positions, task->count);
        task->group->fenced += response.result == GROUP_COMMIT_FENCED ? 1u : 0u;
    }
}

static void take_message(struct toy_task *task)
{
    const struct group_message message = group_next(task->env);
    for (uint32_t i = 0; i < message.range_count; i++) {
        if (message.kind == GROUP_ASSIGN) {
            task->positions[task->count++] = message.ranges[i].at;
        } else if (message.kind == GROUP_REVOKE) {
            struct group_offset *gone = position_of(task, message.ranges[i].at.partition);
            *gone = task->positions[--task->count];
            task->group->revoked++;
        }
    }
    if (message.kind == GROUP_RECORDS) {
        put(task, &message);
    } else if (message.kind == GROUP_LOSE) {
        task->count = 0;
        task->group->losses++;
    }
    if (message.kind == GROUP_REVOKE || message.kind == GROUP_LOSE) {
        group_release(task->env);
    }
    group_want(task->env, task->positions, task->count);
}

/* Like a worker, it also commits at intervals, which repeats a commit that has failed. */
static void commit_at_interval(struct toy_task *task, struct sink_effects *effects)
{
    task->group->calls++;
    put(task, &(struct group_message){.kind = GROUP_RECORDS});
    const nanos pause = SECONDS(1) + group_pause_before_call(task->env);
    effects_timer(effects, pause, pause);
}

static void task_take_event(void *state,
                            const struct sink_now *now,
                            const struct sink_event *event,
                            struct sink_effects *effects)
{
    (void)now;
    struct toy_task *task = state;
    if (event->kind == SINK_EVENT_OPEN) {
        group_join(task->env,
                   (struct group_settings){.is_cooperative = task->group->is_cooperative,
                                           .poll_records_max = POLL_RECORDS_MAX,
                                           .poll_interval_max = MINUTES(5)});
        effects_simple(effects, SINK_EFFECT_OPENED);
        effects_timer(effects, SECONDS(1), SECONDS(1));
    } else if (event->kind == SINK_EVENT_MORE) {
        take_message(task);
    } else if (event->kind == SINK_EVENT_TIMER) {
        commit_at_interval(task, effects);
    } else if (event->kind == SINK_EVENT_CLOSE) {
        group_leave(task->env);
        if (!task->group->never_stops) {
            effects_simple(effects, SINK_EFFECT_CLOSED);
        }
    }
}

static uint64_t task_state_digest(const void *state)
{
    return ((const struct toy_task *)state)->count;
}

static void task_end(void *state)
{
    (void)state;
}

static void begin_run(void *context, struct world *world)
{
    world->outputs_seen.gave_up = ((const struct toy_group *)context)->is_held_up;
}

static bool go_on(void *context, nanos due)
{
    (void)context;
    (void)due;
    return true;
}

static void leave_result(void *context, struct result *result)
{
    (void)context;
    (void)result;
}

void toy_use_group(struct toy *toy, struct toy_group *group)
{
    static const struct sink_half writer = {.state_size = sizeof(struct toy_task),
                                            .init = task_start,
                                            .step = task_take_event,
                                            .digest = task_state_digest,
                                            .fini = task_end};
    static const struct sink_type sink = {.name = "toy-task",
                                          .guarantee = SINK_AT_LEAST_ONCE,
                                          .service = &toy_service,
                                          .writer = &writer};
    group->host = (struct job_host){.context = group,
                                    .begin = begin_run,
                                    .run_until = go_on,
                                    .finish = leave_result,
                                    .has_group = true};
    toy->config.job.sink = &sink;
    toy->config.job.host_or_null = &group->host;
}
