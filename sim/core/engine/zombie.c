/* Input for a writer that was replaced but still runs.
 *
 * A TaskManager that loses contact keeps the records in its buffers, and its chained source goes on
 * reading. When it wakes, it writes them beside its replacement, which replays the same records,
 * perhaps in another order or in other batches. The journal has each hand-over, but not what
 * the zombie reports of it, because no checkpoint can cover these records. */
#include "sim/core/engine/engine.h"

#define ZOMBIE_RECORDS_MAX 16u

enum zombie_input {
    ZOMBIE_WAITS = 0,
    ZOMBIE_TAKES_ONE,
    ZOMBIE_TAKES_ALL,
};

struct zombie_queue {
    struct half *writer;
    record_id records[ZOMBIE_RECORDS_MAX];
    uint32_t count;
    uint32_t taken;
    uint32_t allowed; /* how many the tape has let it take so far */
};

static void add(struct zombie_queue *queue, record_id record)
{
    if (queue->count < ZOMBIE_RECORDS_MAX) {
        queue->records[queue->count++] = record;
    }
}

static void add_queued(struct zombie_queue *queue, const struct task *task)
{
    for (uint32_t source = task->source_first; source < task->source_end; source++) {
        const struct channel *channel = task_channel(task, source);
        for (uint32_t i = 0; i < channel->count; i++) {
            const channel_item item = channel->ring[(channel->head + i) & (channel->capacity - 1)];
            if (ITEM_KIND(item) == ITEM_RECORD) {
                add(queue, ITEM_VALUE(item));
            }
        }
    }
}

static void add_unread(struct zombie_queue *queue, const struct task *task)
{
    const struct job *job = task->job;
    const struct source_log *log = job->config->log;
    for (uint32_t split = 0; split < log->split_count; split++) {
        const uint32_t source = split % job->config->sources;
        if (source < task->source_first || source >= task->source_end) {
            continue;
        }
        for (uint32_t index = log->split_starts[split] + (uint32_t)job->positions[split];
             index < log->split_starts[split + 1] && queue->count < ZOMBIE_RECORDS_MAX;
             index++) {
            if (job_is_pointwise(job) || source_route(job, index) == task->index) {
                add(queue, index + 1);
            }
        }
    }
}

void zombie_keep_input(struct half *writer)
{
    struct job *job = writer->job;
    if (!job->config->zombie_input || writer->role != HALF_WRITER ||
        writer->async_or_null != NULL || job->group_or_null != NULL) {
        return;
    }
    struct zombie_queue *queue = arena_take_zeroed(job->world->arena, sizeof(*queue));
    queue->writer = writer;
    add_queued(queue, writer->task_or_null);
    add_unread(queue, writer->task_or_null);
    job->zombie_or_null = queue;
}

void zombie_feed(struct job *job)
{
    struct zombie_queue *queue = job->zombie_or_null;
    struct half *writer = queue->writer;
    while (queue->taken < queue->allowed && half_is_idle(writer) &&
           link_node_free_at(job->link, writer->node) == world_now(job->world)) {
        const record_id record = queue->records[queue->taken++];
        struct sink_event event = {.kind = SINK_EVENT_RECORD};
        event.u.record = job->config->log->records[record - 1].record;
        event.u.record.token = ((uint64_t)writer->attempt << 32) | record;
        writer->record_open = true;
        writer->record = record;
        writer->has_unnoted_records = true;
        job_note(job,
                 (struct journal_entry){.kind = HOST_ZOMBIE_RECORD,
                                        .lane = writer->lane,
                                        .attempt = writer->attempt,
                                        .record = record});
        half_step(writer, &event);
    }
}

static void forget(struct zombie_queue *queue, record_id record)
{
    uint32_t kept = 0;
    for (uint32_t i = 0; i < queue->count; i++) {
        if (queue->records[i] != record) {
            queue->records[kept++] = queue->records[i];
        }
    }
    queue->count = kept;
}

void zombie_offer_input(struct task *task, record_id record)
{
    struct zombie_queue *queue = task->job->zombie_or_null;
    const struct half *writer = queue->writer;
    /* Until the job notices the loss, the zombie still reads its channels. */
    if (writer == task->writer) {
        forget(queue, record);
    }
    if (writer->gone || writer->subtask != task->index || writer->attempt == task->attempt ||
        queue->allowed == queue->count) {
        return;
    }
    const uint32_t input =
        engine_pick(task->job, ENGINE_SITE_ZOMBIE_INPUT, writer->lane, CHOICE_ALL);
    if (input != ZOMBIE_WAITS) {
        queue->allowed = input == ZOMBIE_TAKES_ALL ? queue->count : queue->allowed + 1;
        zombie_feed(task->job);
    }
}
