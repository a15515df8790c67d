/* Replies and requests come whenever the child runs, perhaps during another operator's step. They wait
 * in their operator's queue until the engine steps it. */
#ifndef SIM_HOSTED_ATTEMPTS_QUEUE_H
#define SIM_HOSTED_ATTEMPTS_QUEUE_H

#include "sim/hosted/attempts/driver.h"

struct operator_item {
    enum operator_call call; /* to be made next; CALL_NONE: an effect */
    json_t *reply_or_null;   /* instead of either: a reply for the protocol, which the item owns */
    struct sink_effect effect;
    struct bytes details;       /* of a failure */
    uint64_t kind;              /* of a failure: a digest of the call and the exception's type */
    const char *cause;          /* of a failure: both in words */
    const char *method;         /* of a failure: that call */
    const char *sender_or_null; /* of a request that names it */
    uint16_t client_port;       /* of a request's connection; 0 if it is not known */
};

struct operator_item *queue_add_effect(struct hosted_operator *op, struct sink_effect effect);
void queue_add_call(struct hosted_operator *op, enum operator_call call);

/* Whether the engine has something to take. */
bool queue_has_news(const struct hosted_operator *op);

#endif
