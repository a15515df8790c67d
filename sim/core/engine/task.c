/* A subtask's thread: one thing at a time. While a half on it is busy, only completions, timers and
 * close reach it; a barrier waits for a running commit, a notice for a running flush, and notices
 * merge to the highest (C9, C10). Each delivery is one event. */
#include "sim/core/engine/engine.h"
#include "sim/core/engine/host.h"
#include "sinks/base/digest.h"

#include <string.h>

void task_create(struct job *job, uint32_t index)
{
    struct task *task = &job->tasks[index];
    struct region *region = region_of(job, index);
    struct channel *channels = task->channels; /* rings are kept over restarts */
    const uint32_t channel_capacity = task->channel_capacity;
    const bool has_own_source = job_is_pointwise(job);
    *task = (struct task){.job = job,
                          .region = region,
                          .source_first = has_own_source ? index : 0,
                          .source_end = has_own_source ? index + 1 : job->config->sources,
                          .index = index,
                          .node = job->task_nodes[index],
                          .attempt = region->attempt,
                          .last_barrier = region->restored, /* C5 counts on from there */
                          .channels = channels,
                          .channel_capacity = channel_capacity};
    const uint32_t count = task->source_end - task->source_first;
    if (count > channel_capacity) {
        task->channels = arena_take(job->world->arena, count * sizeof(struct channel));
        task->channel_capacity = count;
        for (uint32_t i = 0; i < count; i++) {
            channel_init(&task->channels[i], job);
        }
    }
    for (uint32_t i = 0; i < count; i++) {
        task->channels[i].readable = false;
        task->channels[i].head = 0;
        task->channels[i].count = 0;
        task->channels[i].ended = false;
        task->channels[i].awaits = 0;
    }
}

/* Make and open the writer and its policy; the policy opens in the same event, first (2.3). */
static void open_writer(struct task *task)
{
    struct job *job = task->job;
    if (!region_is_whole(task->region, job)) {
        return; /* a process died: nothing of this attempt begins any more */
    }
    task->policy = half_create(job, job->config->policy, HALF_POLICY, task->node, task->index);
    task->policy->task_or_null = task;
    task->writer = half_create(job, job->sink->writer, HALF_WRITER, task->node, task->index);
    task->writer->task_or_null = task;
    task->writer->peer_or_null = task->policy;
    task->policy->peer_or_null = task->writer;
    if (task->writer->failed || task->policy->failed) {
        half_kill(task->writer); /* OPEN is the first event of a life: they get no CLOSE either */
        half_kill(task->policy);
        job_fail_at(task->writer, STOP_CAUSE_SINK, SINK_REASON_MEMORY);
        return;
    }
    half_tell(task->policy, SINK_EVENT_OPEN, 0);
    struct sink_event open = {.kind = SINK_EVENT_OPEN};
    open.u.open.pieces = task->piece_count == 0 ? NULL : task->pieces;
    open.u.open.piece_count = task->piece_count;
    open.u.open.restored =
        task->region->restored != 0 && task->region->restored != task->job->discarded;
    half_step(task->writer, &open);
}

void task_open(struct task *task)
{
    struct committer *chained = job_is_chained(task->job) ? task->committer_or_null : NULL;
    if (chained != NULL && chained->half == NULL) {
        committer_open(chained); /* the committer initialises first (FW3) */
        return;
    }
    if (task->writer == NULL) {
        open_writer(task);
    }
}

static bool committer_lets_open(const struct task *task)
{
    if (!job_is_chained(task->job) || task->committer_or_null == NULL) {
        return true;
    }
    const struct committer *committer = task->committer_or_null;
    return committer->half != NULL && half_is_idle(committer->half) && committer->restored == 0;
}

static bool is_free(const struct task *task)
{
    if (!task->running || task->mail_count > 0) {
        return false;
    }
    CHECK(task->writer != NULL); /* what runs has opened */
    if (UNLIKELY(task->writer->async_or_null != NULL) && async_blocks(task)) {
        return false;
    }
    if (!task->ended && !half_is_idle(task->writer)) {
        return false;
    }
    if (!job_is_chained(task->job) || task->committer_or_null == NULL) {
        return true;
    }
    return half_is_idle(task->committer_or_null->half);
}

/* Sources send in ascending order, so scans for a missing item start at the last channel. */
static bool all_at_barrier(const struct task *task)
{
    for (uint32_t i = task->source_end; i > task->source_first; i--) {
        const struct channel *channel = task_channel(task, i - 1);
        if (channel_is_empty(channel) || ITEM_KIND(channel_head(channel)) != ITEM_BARRIER) {
            return false;
        }
    }
    return true;
}

static bool has_input(const struct task *task)
{
    return task->readable_count > 0 || barrier_is_to_overtake(task) || all_at_barrier(task);
}

static bool has_delivery(const struct task *task)
{
    if (task->notice > task->noticed || task->aborted > 0) {
        return true;
    }
    bool chained = job_is_chained(task->job) && task->committer_or_null != NULL;
    if (chained && committer_has_work(task->committer_or_null)) {
        return true;
    }
    return has_input(task);
}

bool task_is_idle(const struct task *task)
{
    return is_free(task) && !has_delivery(task);
}

void task_schedule(struct task *task)
{
    if (task->run_scheduled) {
        return;
    }
    bool opening = !task->running && task->committer_or_null != NULL && job_is_chained(task->job) &&
                   task->committer_or_null->half != NULL &&
                   half_is_idle(task->committer_or_null->half);
    const bool wanted = opening || (is_free(task) && has_delivery(task));
    if (!wanted || !region_is_live(task->region, task->job)) {
        return;
    }
    task->run_scheduled = true;
    (void)job_schedule(task->job,
                       task->node,
                       ENGINE_TASK_RUN,
                       job_cpu_free(task->job, task->node),
                       task->attempt,
                       task->index);
}

/* The first readable channel from an index on, wrapping around. There must be one. */
static uint32_t next_readable(const struct task *task, uint32_t at)
{
    const uint32_t count = task->source_end - task->source_first;
    for (;;) {
        at = at < count ? at : 0;
        const uint64_t bits = task->readable[at / 64] >> at % 64;
        if (bits != 0) {
            return at + highest_bit(bits ^ (bits - 1)); /* the lowest bit that is set */
        }
        at = (at / 64 + 1) * 64;
    }
}

/* Which of the readable channels is read: in turn, unless the tape has another go first. */
static struct channel *pick_channel(struct task *task, uint32_t *index)
{
    const uint32_t offered = task->readable_count < 4 ? task->readable_count : 4;
    if (offered == 0) {
        return NULL;
    }
    uint32_t skipped = 0;
    if (offered > 1) {
        skipped = engine_pick(
            task->job, ENGINE_SITE_CHANNEL, task->writer->lane, (UINT32_C(1) << offered) - 1);
    }
    for (uint32_t i = 0; i <= skipped; i++) {
        task->channel_turn = next_readable(task, task->channel_turn) + 1;
    }
    *index = task->source_first + task->channel_turn - 1;
    return task_channel(task, *index);
}

static void deliver_record(struct task *task, record_id record)
{
    if (UNLIKELY(task->job->zombie_or_null != NULL)) {
        zombie_offer_input(task, record);
    }
    struct half *writer = task->writer;
    const struct source_record *source = &task->job->config->log->records[record - 1];
    struct sink_event event; /* nothing but the record is the writer's to read */
    event.kind = SINK_EVENT_RECORD;
    event.u.record = source->record;
    event.u.record.token = ((uint64_t)task->attempt << 32) | record;
    if (UNLIKELY(writer->async_or_null != NULL)) {
        async_add(writer, record);
    } else {
        writer->record_open = true;
    }
    writer->record = record;
    job_note(
        task->job,
        (struct journal_entry){
            .kind = HOST_RECORD, .lane = writer->lane, .attempt = task->attempt, .record = record});
    half_step(writer, &event);
}

static void open_barrier(struct task *task, uint64_t checkpoint, enum sink_event_kind kind)
{
    struct half *writer = task->writer;
    writer->barrier_open = true;
    writer->barrier = checkpoint;
    job_note(
        task->job,
        (struct journal_entry){.kind = kind == SINK_EVENT_BARRIER ? HOST_BARRIER : HOST_INPUT_ENDED,
                               .lane = writer->lane,
                               .attempt = task->attempt,
                               .checkpoint = (uint32_t)checkpoint});
    struct sink_event event = {.kind = (uint8_t)kind};
    event.u.checkpoint = half_shown(writer, checkpoint);
    if (kind == SINK_EVENT_END_OF_INPUT) {
        event.u.end.checkpoint =
            job_is_batch(task->job)
                ? 0
                : numbering_checkpoint(writer->numbering, task->last_barrier) + 1; /* C5 */
    }
    half_step(writer, &event);
}

static void deliver_barrier(struct task *task)
{
    uint32_t checkpoint = 0;
    for (uint32_t i = task->source_first; i < task->source_end; i++) {
        checkpoint = ITEM_VALUE(channel_pop(task_channel(task, i)));
        task_channel_changed(task, task_channel(task, i));
        source_wake(task->job, i);
    }
    task->last_barrier = checkpoint;
    async_snapshot(task, checkpoint);
    open_barrier(task, checkpoint, SINK_EVENT_BARRIER);
}

static void end_channel(struct task *task, struct channel *channel)
{
    channel->ended = true;
    for (uint32_t i = task->source_end; i > task->source_first; i--) {
        if (!task_channel(task, i - 1)->ended) {
            task_schedule(task);
            return;
        }
    }
    task->end_delivered = true;
    task->barrier_before_end = task->last_barrier;
    open_barrier(task, SINK_END_OF_INPUT, SINK_EVENT_END_OF_INPUT);
}

static void deliver_input(struct task *task)
{
    if (barrier_is_to_overtake(task)) {
        async_snapshot(task, task->arrived);
        barrier_overtake(task);
        open_barrier(task, task->overtook, SINK_EVENT_BARRIER);
        return;
    }
    uint32_t index = 0;
    struct channel *channel = pick_channel(task, &index);
    if (channel == NULL) {
        if (all_at_barrier(task)) {
            deliver_barrier(task);
        }
        return;
    }
    channel_item item = channel_pop(channel);
    task_channel_changed(task, channel);
    source_wake(task->job, index);
    if (ITEM_KIND(item) == ITEM_RECORD) {
        deliver_record(task, ITEM_VALUE(item));
    } else if (ITEM_KIND(item) == ITEM_BARRIER) {
        if (barrier_pass(task, channel, ITEM_VALUE(item))) {
            async_snapshot(task, ITEM_VALUE(item));
            open_barrier(task, ITEM_VALUE(item), SINK_EVENT_BARRIER);
        } else {
            task_schedule(task);
        }
    } else {
        end_channel(task, channel);
    }
}

static void deliver_notice(struct task *task)
{
    task->noticed = task->notice;
    struct committer *committer = task->committer_or_null;
    if (job_is_chained(task->job) && committer != NULL) {
        committer_notice(committer, task->notice);
    }
    half_tell(task->writer, SINK_EVENT_CHECKPOINT_COMPLETE, task->notice);
}

void task_run(struct task *task)
{
    task->run_scheduled = false;
    struct committer *chained = job_is_chained(task->job) ? task->committer_or_null : NULL;
    if (!task->running) {
        bool started = chained != NULL && committer_step_once(chained);
        if (!started && task->writer == NULL && committer_lets_open(task)) {
            open_writer(task);
        }
        return;
    }
    if (!is_free(task)) {
        return;
    }
    if (task->notice > task->noticed) {
        deliver_notice(task);
    } else if (task->aborted > 0) {
        uint32_t aborted = task->aborted;
        task->aborted = 0;
        half_tell(task->writer, SINK_EVENT_CHECKPOINT_ABORTED, aborted);
    } else if (chained == NULL || !committer_step_once(chained)) {
        deliver_input(task);
    }
}

static void grow_mails(struct task *task)
{
    const uint32_t capacity = 2 * task->mail_capacity + 4;
    struct task_mail *mails = arena_take(task->job->world->arena, capacity * sizeof *mails);
    for (uint32_t i = 0; i < task->mail_count; i++) {
        mails[i] = task->mails[(task->mail_head + i) % task->mail_count];
    }
    task->mails = mails;
    task->mail_capacity = capacity;
    task->mail_head = 0;
}

bool task_take_mail(struct task *task, struct sink_event *event)
{
    if (task->mail_count == 0) {
        return false;
    }
    struct task_mail mail = task->mails[task->mail_head];
    task->mail_head = (task->mail_head + 1) % task->mail_capacity;
    task->mail_count--;
    *event = (struct sink_event){.kind = mail.kind};
    event->u.policy.token = mail.token;
    event->u.policy.reason = mail.reason;
    return true;
}

void task_progress(struct task *task)
{
    bool made = task->writer != NULL && task->policy != NULL;
    if (made && !task->running && task->writer->opened && task->policy->opened) {
        task->running = true;
    }
    task_schedule(task);
}

void task_mail(struct half *policy, enum sink_event_kind kind, uint64_t token, uint32_t reason)
{
    struct task *task = policy->task_or_null;
    if (policy->attempt != task->attempt) {
        return; /* the task is another's by now: a zombie's writer waits for ever */
    }
    if (task->mail_count == task->mail_capacity) {
        grow_mails(task);
    }
    uint32_t at = (task->mail_head + task->mail_count) % task->mail_capacity;
    task->mails[at] = (struct task_mail){.kind = (uint8_t)kind, .token = token, .reason = reason};
    task->mail_count++;
}

/* Bytes that lie within the whole, as names mostly do, are shared with its copy. */
static struct bytes
copy_part(struct job *job, struct bytes part, struct bytes whole, const uint8_t *whole_copy)
{
    const uintptr_t offset = (uintptr_t)part.data - (uintptr_t)whole.data;
    if (part.size == 0 || offset > whole.size || part.size > whole.size - offset) {
        return job_copy(job, part);
    }
    return (struct bytes){whole_copy + offset, part.size};
}

/* A copy of all that the committable holds, in one block. */
static struct stored_request *
store_request(struct task *task, const struct sink_committable *item, uint32_t checkpoint)
{
    struct job *job = task->job;
    struct stored_request *request =
        arena_take(job->world->arena, sizeof(*request) + item->data.size);
    uint8_t *data = (uint8_t *)request + sizeof(*request);
    if (item->data.size > 0) {
        memcpy(data, item->data.data, item->data.size);
    }
    *request = (struct stored_request){
        .request = {.header = item->header, .data = {data, item->data.size}},
        .identity = digest_bytes(item->header.identity),
        .value = digest_bytes(item->data),
        .record = (record_id)item->token,
        .staged_at = world_now(job->world),
        .checkpoint = checkpoint};
    request->request.header.identity = copy_part(job, item->header.identity, item->data, data);
    return request;
}

/* What a writer's answer belongs to: behind the end of input, the checkpoint that comes next (C5). */
static uint32_t checkpoint_of(const struct task *task, uint64_t barrier)
{
    if (barrier != SINK_END_OF_INPUT) {
        return (uint32_t)barrier;
    }
    return job_is_batch(task->job) ? coordinator_stage(task->job) : task->last_barrier + 1;
}

void task_stage(struct task *task, struct sink_committable *first)
{
    if (task->end_delivered && task->writer->barrier != SINK_END_OF_INPUT) {
        return; /* FW14: Flink does not ask for committables after the end of input */
    }
    const uint32_t checkpoint = checkpoint_of(task, task->writer->barrier);
    for (struct sink_committable *item = first; item != NULL; item = item->next) {
        struct stored_request *request = store_request(task, item, checkpoint);
        WORLD_DETAIL(task->job->world, .text = item->header.identity, .data = item->data);
        job_note(task->job,
                 (struct journal_entry){.kind = HOST_STAGED,
                                        .lane = task->writer->lane,
                                        .attempt = task->attempt,
                                        .record = request->record,
                                        .checkpoint = checkpoint,
                                        .identity = request->identity,
                                        .value = request->value,
                                        .a = item->header.origin,
                                        .b = item->header.deadline});
        if (task->committer_or_null == NULL) {
            half_broke(task->writer, CONTRACT_STATE_OUTSIDE_BARRIER, 1);
        } else if (job_is_chained(task->job)) {
            committer_receive(task->committer_or_null, request);
        } else {
            committer_edge(task->committer_or_null, task->index, request, checkpoint);
        }
    }
}

static void pass_barrier(struct task *task, uint32_t checkpoint)
{
    struct job *job = task->job;
    if (task->committer_or_null != NULL) {
        if (job_is_chained(job)) {
            committer_barrier(task->committer_or_null, checkpoint);
        } else {
            committer_edge(task->committer_or_null, task->index, NULL, checkpoint);
        }
    }
    coordinator_part(job, checkpoint);
}

/* FW8: in batch mode a writer is closed behind the end of its input, before anything is committed. */
void task_barrier_done(struct task *task, uint64_t checkpoint)
{
    if (checkpoint != SINK_END_OF_INPUT) {
        pass_barrier(task, (uint32_t)checkpoint);
    } else if (job_is_batch(task->job) && !job_has_slots(task->job)) {
        half_close(task->writer);
        half_close(task->policy);
    } else if (job_is_batch(task->job) || !task->job->config->checkpointing) {
        pass_barrier(task, checkpoint_of(task, checkpoint));
    }
}

void task_half_ended(struct task *task)
{
    if (task->writer->gone && task->policy->gone) {
        COVER(task->job->world, ENGINE_WRITER_CLOSED_FIRST);
        task->ended = true;
        pass_barrier(task, coordinator_stage(task->job));
        task_schedule(task);
    }
}

bool task_is_done(const struct task *task)
{
    if (!task_is_idle(task) || task_awaits_final_notice(task)) {
        return false;
    }
    for (uint32_t i = task->source_first; i < task->source_end; i++) {
        if (!channel_is_empty(task_channel(task, i))) {
            return false;
        }
    }
    return (!task->job->config->bounded && !job_has_slots(task->job)) || task->end_delivered;
}
