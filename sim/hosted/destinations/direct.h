/* An endpoint whose calls reach the destination's model at once, and without faults. */
#ifndef SIM_HOSTED_DESTINATIONS_DIRECT_H
#define SIM_HOSTED_DESTINATIONS_DIRECT_H

#include "models/wire/calls.h"

/* Requests, with a digest of the response that each got. Zeroed, there are none. */
struct direct_log {
    uint32_t count;  /* read */
    bool has_missed; /* read: the last one got NOT_FOUND */
    /* private */
    struct buffer calls;
    struct text_pool memory;
};

struct direct {
    /* set before direct_open */
    struct world *world;
    const char *methods_or_null; /* that are allowed, with spaces; NULL: all of the model's */
    struct direct_log *log;      /* is emptied, and gets the calls */
    /* read */
    const char *refusal_or_null; /* about a call that was not served; lives as long as the log */
    /* private */
    struct allocator allocator;
    struct calls calls;
    struct text_pool scratch;
    struct port_envelope pending;
};

void direct_open(struct direct *direct);
void direct_close(struct direct *direct);

/* For endpoint_create, with an open struct direct as its context. */
void direct_take(void *context, const struct input *input);

/* Whether one of the requests, which must only read, would get another response now. */
bool direct_log_is_stale(const struct direct_log *log, struct world *world);
void direct_log_fini(struct direct_log *log);

#endif
