#include "sim/guest/shim/queues.h"

#include <string.h>

enum {
    BUCKET_BITS = 12
};

struct queue {
    struct thread *first;
    struct thread *last;
    struct thread *newest; /* where the last insertion was; NULL only in an empty queue */
};

static struct queue by_object[1 << BUCKET_BITS];
static struct queue timed;
static struct queue polling;
static struct queue ready;

void queues_reset(void)
{
    memset(by_object, 0, sizeof by_object);
    timed = polling = ready = (struct queue){0};
}

/* Fibonacci hashing. */
static struct queue *bucket_of(const void *object)
{
    return &by_object[(uintptr_t)object * UINT64_C(0x9e3779b97f4a7c15) >> (64 - BUCKET_BITS)];
}

/* NULL if the thread is in no queue of this kind. */
static struct queue *queue_of(const struct thread *thread, enum queue_kind kind)
{
    if (thread->state != (kind == QUEUE_READY ? THREAD_READY : THREAD_WAITING)) {
        return NULL;
    }
    switch (kind) {
    case QUEUE_OBJECT:
        return thread->wait.object != NULL ? bucket_of(thread->wait.object) : NULL;
    case QUEUE_TIMED:
        return thread->role == ROLE_APPLICATION && thread->wait.deadline != SHIM_NEVER ? &timed
                                                                                       : NULL;
    case QUEUE_POLLING:
        return thread->wait.fd_count > 0 ? &polling : NULL;
    case QUEUE_READY:
    case QUEUE_KIND_COUNT:
        break;
    }
    return &ready;
}

static bool
overtakes(const struct thread *arriving, const struct thread *queued, enum queue_kind kind)
{
    if (kind == QUEUE_TIMED) {
        return arriving->wait.deadline < queued->wait.deadline;
    }
    return kind != QUEUE_OBJECT && arriving->serial < queued->serial;
}

/* Make two threads neighbours. NULL stands for an end of the queue. */
static void
join(struct queue *queue, enum queue_kind kind, struct thread *before, struct thread *after)
{
    *(before != NULL ? &before->links[kind].next : &queue->first) = after;
    *(after != NULL ? &after->links[kind].previous : &queue->last) = before;
}

/* Hundreds of threads may poll with one period. Each then belongs right behind the one before it. */
static void insert(struct queue *queue, enum queue_kind kind, struct thread *thread)
{
    struct thread *before = queue->last;
    if (before != NULL && overtakes(thread, before, kind)) {
        before = overtakes(thread, queue->first, kind) ? NULL : queue->newest;
    }
    struct thread *after = before != NULL ? before->links[kind].next : queue->first;
    while (after != NULL && !overtakes(thread, after, kind)) {
        before = after;
        after = after->links[kind].next;
    }
    while (before != NULL && overtakes(thread, before, kind)) {
        after = before;
        before = before->links[kind].previous;
    }
    join(queue, kind, before, thread);
    join(queue, kind, thread, after);
    queue->newest = thread;
}

void queues_set_state(struct thread *thread, enum thread_state state)
{
    for (enum queue_kind kind = 0; kind < QUEUE_KIND_COUNT; kind++) {
        struct queue *queue = queue_of(thread, kind);
        if (queue != NULL) {
            join(queue, kind, thread->links[kind].previous, thread->links[kind].next);
            queue->newest = queue->newest == thread ? queue->first : queue->newest;
        }
    }
    thread->state = state;
    for (enum queue_kind kind = 0; kind < QUEUE_KIND_COUNT; kind++) {
        struct queue *queue = queue_of(thread, kind);
        if (queue != NULL) {
            insert(queue, kind, thread);
        }
    }
}

struct thread *queues_first_for(const void *object)
{
    struct thread *thread = bucket_of(object)->first;
    while (thread != NULL && thread->wait.object != object) {
        thread = thread->links[QUEUE_OBJECT].next;
    }
    return thread;
}

struct thread *queues_first_timed(void)
{
    return timed.first;
}

struct thread *queues_next_polling(const struct thread *previous)
{
    return previous != NULL ? previous->links[QUEUE_POLLING].next : polling.first;
}

struct thread *queues_next_ready(const struct thread *previous)
{
    return previous != NULL ? previous->links[QUEUE_READY].next : ready.first;
}
