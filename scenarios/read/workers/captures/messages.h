/* Turns messages that were captured from a broker into a worker's samples (envelope.h). The forms are:
 *
 *   kcat -C -J                                      an object for each message, as json.c of kcat writes it
 *   gcloud pubsub subscriptions pull --format=json  a list of ReceivedMessage of Pub/Sub's REST API; also as
 *                                                   YAML, or as the whole response of the method `pull`
 *
 * For example, {"topic":"t","partition":0,"offset":5,"key":"k","payload":"{\"id\":7}"} becomes
 * {"@data":"{\"id\":7}","@key":"k"}. No credential is left in a sample (redaction.h). */
#ifndef SCENARIOS_READ_WORKERS_CAPTURES_MESSAGES_H
#define SCENARIOS_READ_WORKERS_CAPTURES_MESSAGES_H

#include "sim/core/engine/feed.h"
#include "sim/os/buffer.h"
#include "sim/os/text.h"

struct capture {
    bool is_capture;             /* otherwise the text is of another kind, and nothing was added */
    const char *problem_or_null; /* one line, which begins with the place */
    const char *summary;         /* what was read, left out and replaced */
};

/* Add a `struct bytes` to `rows` for each sample. All texts live in the pool. */
struct capture captured_messages_read(struct text_pool *pool,
                                      const char *path,
                                      struct bytes text,
                                      struct buffer *rows);

/* What to add to the error about a file that is not text; empty unless it begins as a capture does. */
const char *captured_messages_advice(struct bytes raw);

/* A captured key or attribute often repeats a field of the data. If these fields get places for a marker
 * (markers.h), it gets the same place. */
struct feed_envelope captured_messages_follow(struct text_pool *pool,
                                              struct feed_envelope envelope,
                                              struct bytes data,
                                              const char *fields);

#endif
