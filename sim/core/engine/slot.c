#include "sim/core/engine/slot.h"

#include "sim/core/engine/engine.h"
#include "sinks/base/digest.h"

#include <inttypes.h>
#include <stdio.h>

struct slot_committable {
    struct stored_request request;
    const struct half *holder_or_null; /* NULL once it is committed */
};

/* --- input and its end ------------------------------------------------------------------------- */

const struct stored_checkpoint *slot_barrier(const struct sink_env *env)
{
    const struct half *half = half_of(env);
    return store_get(half->job->store, (uint32_t)half->barrier);
}

uint32_t slot_restored(const struct sink_env *env)
{
    const struct half *half = half_of(env);
    return half->region->restored == half->job->discarded ? 0 : half->region->restored;
}

/* A task that is fed by several slots ends with the last of them. */
static bool follows_every_end(const struct job *job, uint32_t checkpoint)
{
    for (uint32_t i = 0; i < job->subtasks; i++) {
        if (!job->tasks[i].end_delivered || checkpoint <= job->tasks[i].barrier_before_end) {
            return false;
        }
    }
    return true;
}

bool task_awaits_final_notice(const struct task *task)
{
    const struct job *job = task->job;
    return job_has_slots(job) && (job->config->checkpointing || job_is_batch(job)) &&
           (!follows_every_end(job, task->noticed) || task->half_noticed == task->noticed);
}

bool slot_notice_is_final(const struct sink_env *env)
{
    const struct task *task = half_of(env)->task_or_null;
    return task->noticed == task->job->stopping || follows_every_end(task->job, task->noticed);
}

bool slot_may_finish_apart(const struct sink_env *env)
{
    const struct half *half = half_of(env);
    const struct job *job = half->job;
    return !half_is_orphan(half) && !job_is_batch(job) && job->stopping == 0 &&
           job->config->next_sink_or_null == NULL;
}

void slot_lose_notice(const struct sink_env *env)
{
    const struct half *half = half_of(env);
    struct task *task = half->task_or_null;
    task->half_noticed = task->noticed;
    job_note(half->job,
             (struct journal_entry){.kind = HOST_NOTICE_LOST,
                                    .lane = lane_make(LANE_COMMITTER, half->subtask),
                                    .attempt = half->attempt,
                                    .checkpoint = task->noticed});
}

static nanos earlier(nanos time, const struct source_record *record)
{
    return record->record.event_time < time ? record->record.event_time : time;
}

nanos slot_earliest_input(const struct sink_env *env)
{
    const struct half *half = half_of(env);
    if (half->zombie) {
        return 0; /* its input is no longer that of the task */
    }
    const struct task *task = half->task_or_null;
    const struct source_log *log = task->job->config->log;
    nanos time =
        half->record_open ? earlier(TIME_NEVER, &log->records[half->record - 1]) : TIME_NEVER;
    for (uint32_t source = task->source_first; source < task->source_end; source++) {
        const struct channel *channel = task_channel(task, source);
        for (uint32_t i = 0; i < channel->count; i++) {
            const channel_item item = channel->ring[(channel->head + i) & (channel->capacity - 1)];
            if (ITEM_KIND(item) == ITEM_RECORD) {
                time = earlier(time, &log->records[ITEM_VALUE(item) - 1]);
            }
        }
    }
    for (uint32_t split = 0; split < log->split_count; split++) {
        const uint64_t first = log->split_starts[split] + task->job->positions[split];
        for (uint64_t i = first; i < log->split_starts[split + 1]; i++) {
            time = earlier(time, &log->records[i]);
        }
    }
    return time;
}

void slot_allow_regions(const struct sink_env *env)
{
    half_of(env)->job->slots.are_regions = true;
}

/* --- coordinators ------------------------------------------------------------------------------ */

struct slot_job slot_job(const struct sink_env *env)
{
    const struct job *job = half_of(env)->job;
    const uint8_t cause = job->stop_cause;
    return (struct slot_job){
        .submission = job->submissions,
        .manager = job->manager,
        .follows_global_failure = cause == STOP_CAUSE_CHECKPOINT || cause == STOP_CAUSE_SAVEPOINT,
        .follows_own_failure = cause == STOP_CAUSE_SINK || cause == STOP_CAUSE_CHECKPOINT,
        .is_ending = job->finished || (job->stop == STOP_CLOSING && cause == STOP_CAUSE_FINISHED),
    };
}

void slot_decline(const struct sink_env *env, uint32_t checkpoint)
{
    const struct half *half = half_of(env);
    if (!half_is_orphan(half) && !half->job->coordinator_dead) {
        coordinator_decline(half->job, checkpoint);
    }
}

bool slot_may_lose_event(const struct sink_env *env)
{
    const struct half *half = half_of(env);
    return !half_is_orphan(half) && half->job->stop == STOP_NONE && !half->job->finished;
}

void slot_lose_event(const struct sink_env *env)
{
    crash_task(half_of(env)->job, half_of(env)->node);
}

/* --- committables ------------------------------------------------------------------------------ */

void slot_act_as_committer(const struct sink_env *env, bool is_committer)
{
    struct half *half = half_of(env);
    half->acting = is_committer ? lane_make(LANE_COMMITTER, half->subtask) : half->lane;
}

static struct slot_committable *committable_at(struct job *job, uint32_t number)
{
    struct slots *slots = &job->slots;
    slots->highest_number = number > slots->highest_number ? number : slots->highest_number;
    return arena_array_at(
        &slots->committables, job->world->arena, number, sizeof(struct slot_committable));
}

static void note(const struct half *half, uint32_t number, struct journal_entry entry)
{
    const struct stored_request *request = &committable_at(half->job, number)->request;
    const bool is_of_call = entry.kind == HOST_COMMIT || entry.kind == HOST_COMMIT_RETURNED;
    entry.lane = entry.kind == HOST_STAGED ? half->lane : lane_make(LANE_COMMITTER, half->subtask);
    entry.attempt = half->attempt;
    entry.checkpoint = request->checkpoint;
    entry.identity = is_of_call ? 0 : request->identity;
    job_note(half->job, entry);
}

/* Some versions of Flink give the committables of the end of input the highest number. */
static uint32_t journal_number(const struct half *half, uint64_t shown)
{
    const uint32_t latest = half->job->store->checkpoint_count;
    if (job_is_batch(half->job)) {
        return latest;
    }
    if (shown <= half->numbering.restored) {
        return half->region->restored;
    }
    const uint64_t number = shown - half->numbering.restored + half->numbering.checkpoints_before;
    return number <= latest ? (uint32_t)number : half->task_or_null->barrier_before_end + 1;
}

void slot_receive(const struct sink_env *env, struct slot_committables list, uint64_t checkpoint)
{
    const struct half *half = half_of(env);
    for (uint32_t i = 0; i < list.count && !half_is_orphan(half); i++) {
        const uint32_t number = list.numbers[i];
        char name[sizeof("committable 4294967295")];
        (void)snprintf(name, sizeof(name), "committable %" PRIu32, number);
        *committable_at(half->job, number) = (struct slot_committable){
            .request = {.request.header.deadline = TIME_NEVER,
                        .identity = digest_bytes(bytes_of_text(name)),
                        .staged_at = world_now(half->job->world),
                        .checkpoint = journal_number(half, checkpoint)},
            .holder_or_null = half,
        };
        WORLD_DETAIL(half->job->world, .text = bytes_of_text(name));
        note(half, number, (struct journal_entry){.kind = HOST_STAGED, .b = TIME_NEVER});
        note(half, number, (struct journal_entry){.kind = HOST_RECEIVED});
    }
}

void slot_restore(const struct sink_env *env, struct slot_committables list)
{
    const struct half *half = half_of(env);
    for (uint32_t i = 0; i < list.count && !half_is_orphan(half); i++) {
        committable_at(half->job, list.numbers[i])->holder_or_null = half;
        note(half, list.numbers[i], (struct journal_entry){.kind = HOST_RESTORED});
    }
}

void slot_commit(const struct sink_env *env, struct slot_committables list)
{
    const struct half *half = half_of(env);
    if (list.count == 0 || half_is_orphan(half)) {
        return;
    }
    note(half, list.numbers[0], (struct journal_entry){.kind = HOST_COMMIT, .a = list.count});
    for (uint32_t i = 0; i < list.count; i++) {
        note(half, list.numbers[i], (struct journal_entry){.kind = HOST_COMMIT_REQUEST});
    }
}

void slot_commit_returned(const struct sink_env *env,
                          struct slot_committables list,
                          const uint8_t *signals)
{
    const struct half *half = half_of(env);
    if (list.count == 0 || half_is_orphan(half)) {
        return;
    }
    for (uint32_t i = 0; i < list.count; i++) {
        if (signals[i] != SINK_SIGNAL_NONE) {
            note(half,
                 list.numbers[i],
                 (struct journal_entry){.kind = HOST_SIGNAL, .code = signals[i]});
        }
    }
    note(half, list.numbers[0], (struct journal_entry){.kind = HOST_COMMIT_RETURNED});
    for (uint32_t i = 0; i < list.count; i++) {
        if (signals[i] != SINK_SIGNAL_RETRY_LATER) {
            committable_at(half->job, list.numbers[i])->holder_or_null = NULL;
            note(half,
                 list.numbers[i],
                 (struct journal_entry){.kind = HOST_FINALISED, .code = signals[i]});
        }
    }
}

nanos slot_oldest_staged(const struct job *job)
{
    nanos oldest = world_now(job->world);
    for (uint32_t number = 1; number <= job->slots.highest_number; number++) {
        const struct slot_committable *item =
            arena_array_find(&job->slots.committables, number, sizeof(*item));
        const struct half *holder = item == NULL ? NULL : item->holder_or_null;
        if (holder != NULL && holder->attempt == holder->region->attempt &&
            item->request.staged_at < oldest) {
            oldest = item->request.staged_at;
        }
    }
    return oldest;
}

/* --- checkpoints ------------------------------------------------------------------------------- */

static void
collect(const struct half *half, struct stored_checkpoint *stored, struct slot_committables list)
{
    struct job *job = half->job;
    struct arena *arena = job->world->arena;
    if (stored->collections == NULL) {
        stored->collections = arena_take(arena, job->subtasks * sizeof(stored->collections[0]));
    }
    const struct stored_request **requests =
        arena_take(arena, list.count * sizeof(struct stored_request *));
    for (uint32_t i = 0; i < list.count; i++) {
        requests[i] = &committable_at(job, list.numbers[i])->request;
    }
    CHECK(stored->collection_count < job->subtasks);
    stored->collections[stored->collection_count++] = (struct stored_collection){
        .subtask = half->subtask, .requests = requests, .request_count = list.count};
}

void slot_acknowledge(const struct sink_env *env,
                      uint32_t checkpoint,
                      struct slot_committables list,
                      bool has_state)
{
    const struct half *half = half_of(env);
    struct job *job = half->job;
    if (half_is_orphan(half)) {
        return;
    }
    const uint32_t number = job_is_batch(job) ? coordinator_stage(job) : checkpoint;
    const struct pending_checkpoint *pending = coordinator_pending(job, number);
    if (pending == NULL) {
        return;
    }
    if (has_state) {
        job_note(job,
                 (struct journal_entry){.kind = HOST_STATE_PIECE,
                                        .lane = half->lane,
                                        .attempt = half->attempt,
                                        .checkpoint = number});
        coordinator_piece(job, number, half->subtask, (struct bytes){0});
    }
    if (list.count > 0) {
        collect(half, pending->stored, list);
    }
    coordinator_part(job, number);
}
