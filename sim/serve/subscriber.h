/* A client that takes the expected records from a Pub/Sub subscription. The subscription holds a record
 * until it is acknowledged: until then it is not lost, and by then it must be stored.
 *
 * A topic is such a source if it is neither judged nor for dead letters, a message of it was delivered,
 * and none of its records was stored before it was delivered. */
#ifndef SIM_SERVE_SUBSCRIBER_H
#define SIM_SERVE_SUBSCRIBER_H

#include "models/pubsub/pubsub.h"
#include "sim/os/text.h"

struct effects;

struct subscriber_custody {
    const bool *is_held_or_null; /* by record: neither stored nor acknowledged */
    uint32_t held_count;
    record_id early;        /* the first that was acknowledged before it was stored; 0: none */
    uint32_t early_request; /* that acknowledged it */
};

/* The context is the backend. */
pubsub_observer subscriber_observe;

struct subscriber_custody subscriber_custody(const struct effects *effects, struct text_pool *pool);

#endif
