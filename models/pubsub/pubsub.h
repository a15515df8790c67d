/* The model of Pub/Sub; docs/destinations/pubsub.md describes it.
 *
 * To remove the duplicates of retries and restores, put the source position into each message, and
 * have the consumer store it with its effect, for longer than any replay (PS-5). The model option
 * `consumer` adds such a consumer. Message ordering covers only the first copy of each message
 * (PS-3).
 *
 * - In a filter's strings, only the escapes `\"` and `\\` are modelled.
 * - `StreamingPull` counts all leases of the subscription against `max_outstanding_messages`; for a
 *   worker, it counts those of the stream. It ignores `max_outstanding_bytes`.
 * - `UpdateSubscription` changes the ack deadline, retention and exactly-once delivery, and a
 *   worker's two policies. It ignores other mutable settings. Over REST, settings that the model
 *   does not use are dropped.
 * - Attribute keys that begin with `goog` are refused, except for seven keys of tracing and
 *   schemas. No source lists the exceptions. */
#ifndef MODELS_PUBSUB_PUBSUB_H
#define MODELS_PUBSUB_PUBSUB_H

#include "models/pubsub/retry.h"
#include "sim/core/model.h"
#include "sinks/port/pubsub.h"

/* The attribute by which the consumer recognises an event that was published twice. */
#define PUBSUB_CONSUMER_ATTRIBUTE "event_id"

enum pubsub_reader {
    PUBSUB_READER_TOPIC = 0,  /* every stored message */
    PUBSUB_READER_SUBSCRIBER, /* every delivery to the consumer */
    PUBSUB_READER_CONSUMER,   /* every effect of the consumer, after its deduplication */
};

extern const struct model_type pubsub_model;
extern const struct model_type pubsub_dead_letter_model;

/* Publish to the first configured topic for an actor of another model. What the consumer does with
 * the message is journaled under the origin's service, which must have the same reader classes. */
void pubsub_model_relay(const struct service *service,
                        const struct pubsub_message *message,
                        const struct model_env *origin);

/* How long a message is held back when later ones overtake it. */
#define PUBSUB_OVERTAKEN_BY SECONDS(2)

struct pubsub_worker_counts {
    uint32_t late_acks; /* messages that were acknowledged after their deadline */
    uint32_t dead_letters;
    /* The settings of the subscription that it reads. Runs do not apply this retention. */
    nanos retention;
    struct pubsub_retry retry;
};
struct pubsub_worker_counts pubsub_model_worker_counts(const struct service *service);

/* What a client does with a message. Its id is the generation of its WORLD_CREATED entry. */
enum pubsub_observation {
    PUBSUB_DELIVERED = 0,
    PUBSUB_ACKNOWLEDGED,
};
typedef void pubsub_observer(void *context, enum pubsub_observation what, uint32_t message_id);
void pubsub_model_observe(const struct service *service, void *context, pubsub_observer *observer);

#endif
