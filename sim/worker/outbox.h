/* The requests of a worker's process that have not reached the link. A slow write waits here, as in a
 * congested connection, so it is lost if its process ends. It arrives at the latest when its client gives it up. */
#ifndef SIM_WORKER_OUTBOX_H
#define SIM_WORKER_OUTBOX_H

#include "models/wire/calls.h"

struct outbox_item {
    /* read */
    struct port_envelope envelope;
    struct call_target target;
    bool has_target;
    /* private */
    bool is_paced; /* feed_request_delay has been applied */
    bool is_write;
    bool may_be_delayed;
    bool is_look_up; /* of an API */
    nanos due;       /* TIME_NEVER once it is sent */
    void *payload_or_null;
    uint64_t digest; /* of a call whose place among others of its method is open; else 0 */
};

/* Zeroed, it is empty. */
struct outbox {
    struct buffer sorted; /* the number and digest of each call that was sorted */
    struct buffer items;
    uint64_t message_count;
    const struct port_method *last_method;
    bool sorts_calls; /* may be set; not for a history, which has one order */
};

/* The envelope is copied. */
void outbox_add(struct outbox *outbox,
                const struct port_envelope *envelope,
                const struct call_target *target_or_null);
void outbox_cancel(struct outbox *outbox, uint64_t number);

/* When the next item may leave; TIME_NEVER if there is none. */
nanos outbox_due(const struct outbox *outbox);

/* The next item that leaves now, or NULL. Its payload is valid until outbox_forget_sent. */
const struct outbox_item *outbox_take(struct outbox *outbox, const struct sink_env *env, nanos now);

/* Put back the item that was just taken. Neither it nor any other leaves before `until`. */
void outbox_hold(struct outbox *outbox, const struct outbox_item *taken, nanos until);

void outbox_forget_sent(struct outbox *outbox);
void outbox_fini(struct outbox *outbox);

#endif
