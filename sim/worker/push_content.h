/* The HTTP request with which Pub/Sub or Cloud Tasks delivers a message.
 * https://cloud.google.com/pubsub/docs/push
 * https://cloud.google.com/pubsub/docs/payload-unwrapping
 * https://cloud.google.com/tasks/docs/creating-http-target-tasks */
#ifndef SIM_WORKER_PUSH_CONTENT_H
#define SIM_WORKER_PUSH_CONTENT_H

#include "models/wire/id_tokens.h"
#include "sim/worker/push_queue.h"

struct push_content {
    const struct described *settings;
    const struct push_message *message;
    struct id_tokens *tokens;
    uint16_t port;
    nanos wall; /* the worker's time, since 1970 */
};

void push_content_write(struct push_content content, struct buffer *request);

/* The URL of an endpoint that listens on a port. */
const char *
push_content_url(struct text_pool *texts, const struct described *settings, uint16_t port);

#endif
