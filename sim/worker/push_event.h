/* A CloudEvent of another type than Pub/Sub's, made from a message. docs/sources.md has the rules.
 * https://cloud.google.com/eventarc/docs/cloudevents */
#ifndef SIM_WORKER_PUSH_EVENT_H
#define SIM_WORKER_PUSH_EVENT_H

#include "sim/core/engine/feed.h"
#include "sim/os/text.h"

struct push_event {
    const char *type_or_null; /* NULL: the message is no such event */
    const char *source;
    const char *subject; /* may be empty */
    const char *content_type;
    struct bytes data;
    struct feed_envelope extensions; /* its attributes override those above */
};

struct push_event_input {
    const char *type;
    const char *project;
    record_id record;
    struct bytes data;
    struct feed_envelope envelope;
    bool is_protobuf;
};

/* For an event of Cloud Storage, this also creates the object unless it exists. */
struct push_event
push_event_make(struct world *world, struct text_pool *texts, struct push_event_input input);

#endif
