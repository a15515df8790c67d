/* The messages of a push subscription or the tasks of a queue: which is sent when, and what a response
 * does to it. The rules for retries are those of the two models (PS-10, PS-16, PS-28, CT-12 to CT-15).
 *
 * A message can be on its way twice. The first success releases it, whatever becomes of the other request.
 * Of an ordering key, only one message is outstanding. */
#ifndef SIM_WORKER_PUSH_QUEUE_H
#define SIM_WORKER_PUSH_QUEUE_H

#include "models/cloudtasks/cloudtasks.h"
#include "scenarios/read/workers/descriptions/described.h"
#include "sim/core/engine/feed.h"
#include "sim/os/buffer.h"
#include "sim/worker/push_event.h"

#include <jansson.h>

#define PUSH_TIMED_OUT 2u /* as a status: the request passed its deadline */

/* See own_tasks.h. */
struct push_own_task {
    struct cloudtasks_ticket ticket;
    const char *id; /* NULL: the message is of the input */
    const char *method;
    const char *target;
};

struct push_message {
    /* read */
    uint32_t number; /* from 1; a record that is published twice has two */
    record_id id;
    struct bytes data;
    struct feed_envelope envelope;
    struct push_event event;
    struct push_own_task own;
    nanos published_at;
    nanos publish_time; /* as its envelope has it, since 1970 */
    uint32_t uncounted; /* failures that its number of attempts leaves out */
    nanos due;
    uint32_t request_count;
    uint32_t failure_count;
    uint32_t execution_count; /* failures with a response, other than 5xx */
    uint32_t refusal_count;   /* failures before a handler ran */
    uint32_t last_status;     /* of the last failure; 0: it had no response */
    uint32_t open_count;      /* of its requests */
    /* private */
    nanos first_sent_at;
    nanos asked_pause;    /* before its next attempt */
    uint32_t fault_count; /* of the run, at its last failure */
    uint32_t failures_since_fault;
    uint32_t next_of_key;
    bool is_waiting;
    bool is_released;
};

struct push_queue {
    /* Set these in a zeroed struct, for one run. */
    const struct described *settings;
    struct world *world;
    struct push_event_input
        event; /* what all messages share; without a type, they are no such events */
    bool is_in_real_time;
    struct feed_reader reader; /* in whose name a filtered message is released */
    /* set by own_tasks_attach */
    const struct service *model_or_null;
    uint16_t port;
    /* read */
    uint32_t dead_letter_count;
    /* private */
    struct buffer messages; /* struct push_message */
    struct buffer waiting;  /* their numbers, by due time */
    json_t *last_of_keys_or_null;
    struct text_pool texts;
    nanos last_publish_time;
    uint32_t open_count;
    bool has_own;
    nanos bucket_full_at; /* of the rate limit */
};

void push_queue_fini(struct push_queue *queue);

/* The `produce` of a feed_source whose context is the queue. */
void push_queue_produce(void *context, record_id id, const struct sink_record *record);

/* Add a task of the handler's own, from its id, data, envelope and `own`. And count those of a message. */
void push_queue_add_own(struct push_queue *queue, struct push_message task, nanos delay);
uint32_t push_queue_count_own(const struct push_queue *queue, record_id id);

/* The message that is sent next, and when. NULL if there is none before a request ends. */
const struct push_message *push_queue_first(const struct push_queue *queue, nanos *due);

/* Draw whether the platform refuses that message before a handler runs, which uses an attempt. It is also true
 * for a task that the handler has deleted meanwhile. */
bool push_queue_draw_refusal(struct push_queue *queue, struct feed_reader reader, nanos now);

/* That message was sent. */
void push_queue_take(struct push_queue *queue, struct feed_reader reader, nanos now);

bool push_queue_is_success(const struct push_queue *queue, uint32_t status);

/* The handler has asked for a pause before the next attempt. */
void push_queue_ask_pause(struct push_queue *queue, uint32_t number, nanos pause);

/* A request has ended with a status, or with 0 if no response arrived. */
void push_queue_settle(struct push_queue *queue,
                       struct feed_reader reader,
                       uint32_t number,
                       uint32_t status,
                       nanos now);

#endif
