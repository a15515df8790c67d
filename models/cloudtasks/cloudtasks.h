/* The model of Cloud Tasks: queues, named and unnamed tasks, tombstones of names, a handler. */
#ifndef MODELS_CLOUDTASKS_CLOUDTASKS_H
#define MODELS_CLOUDTASKS_CLOUDTASKS_H

#include "sim/core/model.h"

struct cloudtasks_task;

/* Reader classes: whose eyes a WORLD_VISIBLE entry is about. What the first class sees is told by
 * WORLD_CREATED. */
enum cloudtasks_reader {
    CLOUDTASKS_READER_TASK = 0,       /* the task exists */
    CLOUDTASKS_READER_HANDLER,        /* the handler was run with it */
    CLOUDTASKS_READER_HANDLER_LEDGER, /* a handler that knows what it did had its effect */
    CLOUDTASKS_READER_QUEUE_TARGET,   /* not the task's handler but the queue's target was run */
};

extern const struct model_type cloudtasks_model;

/* A task that a real handler has taken. Its name may later belong to another. */
struct cloudtasks_ticket {
    uint32_t resource;
    uint32_t generation;
};

struct cloudtasks_offer {
    const struct cloudtasks_task *task; /* borrowed */
    struct cloudtasks_ticket ticket;
    nanos delay; /* until it is due */
};

/* Offer each new task to a real handler. The model does not dispatch or journal one that is taken, but keeps it
 * and its name until cloudtasks_finish. */
typedef bool cloudtasks_taker(void *context, const struct cloudtasks_offer *offer);
void cloudtasks_set_handler(const struct service *service, cloudtasks_taker *take, void *context);

/* False once it is finished, deleted or purged. */
bool cloudtasks_is_live(const struct service *service, struct cloudtasks_ticket ticket);
void cloudtasks_finish(const struct service *service, struct cloudtasks_ticket ticket);

/* In a world that keeps envelopes, the value of a task is this and then the encoded task. */
#define CLOUDTASKS_ENVELOPE                                                                        \
    "\xff"                                                                                         \
    "google.cloud.tasks.v2.Task:"

#endif
