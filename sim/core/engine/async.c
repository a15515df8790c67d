/* The host of an async operator, after Flink's AsyncWaitOperator with unordered output.
 *
 * The operator takes the writer's place in a task. Each input stays pending until the operator
 * settles or skips it. A barrier does not wait: the pending inputs are stored in the checkpoint like
 * channel state and replayed first after a restore. A full queue blocks the task. An input that is
 * pending for too long gets INPUT_TIMEOUT once, and stays pending if the operator ignores that. */
#include "sim/core/engine/engine.h"
#include "sinks/base/list.h"

#include <string.h>

#define CAPACITY_DEFAULT 100u /* Flink's */
#define TIMEOUT_DEFAULT  SECONDS(60)

struct async_input {
    struct list_link link;
    record_id record; /* 0: not pending */
    sched_handle timeout;
};

struct async_queue {
    struct arena_array inputs; /* by record */
    struct list pending;       /* in order of arrival */
    uint64_t capacity;
    nanos timeout;
};

static uint64_t option_or(const struct job *job, const char *key, uint64_t fallback)
{
    for (uint32_t i = 0; i < job->sink->option_count; i++) {
        if (strcmp(job->sink->options[i].key, key) == 0 && job->options[i].number > 0) {
            return job->options[i].number;
        }
    }
    return fallback;
}

struct async_queue *async_create(struct job *job)
{
    struct async_queue *queue = arena_take_zeroed(job->world->arena, sizeof(*queue));
    list_init(&queue->pending);
    queue->capacity = option_or(job, "operator_capacity", CAPACITY_DEFAULT);
    queue->timeout = option_or(job, "operator_timeout", TIMEOUT_DEFAULT);
    return queue;
}

static struct async_input *input_of(struct half *half, record_id record)
{
    return arena_array_at(
        &half->async_or_null->inputs, half->job->world->arena, record, sizeof(struct async_input));
}

static void set_timeout(struct half *half, struct async_input *input, nanos due)
{
    input->timeout =
        job_schedule(half->job, half->node, ENGINE_INPUT_TIMEOUT, due, half->number, input->record);
}

bool async_remove(struct half *half, record_id record)
{
    struct async_input *input = input_of(half, record);
    if (input->record == 0) {
        return false;
    }
    if (input->timeout != SCHED_NONE) {
        sched_cancel(half->job->world->sched, input->timeout);
    }
    list_remove(&half->async_or_null->pending, &input->link);
    input->record = 0;
    return true;
}

void async_add(struct half *half, record_id record)
{
    struct async_queue *queue = half->async_or_null;
    struct async_input *input = input_of(half, record);
    (void)async_remove(half, record); /* a source that renumbers may deliver it twice */
    input->record = record;
    list_push_back(&queue->pending, &input->link);
    set_timeout(half, input, nanos_add(world_now(half->job->world), queue->timeout));
}

void async_clear(struct half *half)
{
    const struct list *pending = &half->async_or_null->pending;
    while (!list_is_empty(pending)) {
        (void)async_remove(half, LIST_ITEM(list_first(pending), struct async_input, link)->record);
    }
}

bool async_blocks(const struct task *task)
{
    const struct async_queue *queue = task->writer->async_or_null;
    return queue->pending.count >= (task->end_delivered ? 1 : queue->capacity);
}

void async_timeout(struct half *half, record_id record)
{
    struct async_input *input = input_of(half, record);
    const nanos resumes_at = link_node_free_at(half->job->link, half->node);
    if (resumes_at > world_now(half->job->world)) {
        set_timeout(half, input, resumes_at);
        return;
    }
    input->timeout = SCHED_NONE;
    struct sink_event event = {.kind = SINK_EVENT_INPUT_TIMEOUT};
    event.u.input = (uint64_t)half->attempt << 32 | record;
    half_step(half, &event);
}

void async_snapshot(struct task *task, uint32_t checkpoint)
{
    struct job *job = task->job;
    if (task->writer->async_or_null == NULL) {
        return;
    }
    const struct list *pending = &task->writer->async_or_null->pending;
    const struct pending_checkpoint *cut = coordinator_pending(job, checkpoint);
    for (struct list_link *link = list_first(pending); link != NULL && cut != NULL;
         link = list_next(pending, link)) {
        const record_id id = LIST_ITEM(link, struct async_input, link)->record;
        const struct sink_record *record = &job->config->log->records[id - 1].record;
        /* What passed an at-least-once barrier is replayed by the source. */
        if (job->config->barriers != JOB_BARRIERS_AT_LEAST_ONCE ||
            source_log_index(job->config->log, record) < cut->positions[record->split]) {
            const struct stored_in_flight input = {.subtask = task->index,
                                                   .source = record->split % job->config->sources,
                                                   .record = id};
            coordinator_in_flight(job, checkpoint, input);
        }
    }
}
