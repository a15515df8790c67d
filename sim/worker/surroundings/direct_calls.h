/* Calls that sinkproof itself makes to a model. They bypass the link, draw no fault, and have request 0. */
#ifndef SIM_WORKER_SURROUNDINGS_DIRECT_CALLS_H
#define SIM_WORKER_SURROUNDINGS_DIRECT_CALLS_H

#include "models/wire/served.h"

struct direct_reply {
    const char *error_or_null;
    bool exists;         /* the error is ALREADY_EXISTS */
    const void *payload; /* until the model's next call */
};

struct direct_reply direct_call(struct world *world,
                                struct text_pool *texts,
                                const struct port_method *method,
                                const void *payload);

/* Create a resource unless it exists. Returns NULL, or the error. */
const char *direct_create(struct world *world, struct text_pool *texts, struct creation creation);

#endif
