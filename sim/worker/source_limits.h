/* How long a worker's source keeps a message that is not acknowledged. Runs never let these limits pass,
 * because no worker could prevent the harm. They follow from the settings, and bound the recovery windows. */
#ifndef SIM_WORKER_SOURCE_LIMITS_H
#define SIM_WORKER_SOURCE_LIMITS_H

#include "sim/core/engine/delay.h"
#include "sim/os/text.h"

struct hosted;

struct source_limit {
    const char *id_or_null; /* for findings; NULL: there is no limit, and the rest is zero */
    nanos length;
    bool keeps_messages; /* elsewhere, as dead letters */
    const char *effect;  /* "the queue deletes a task" */
    const char *cause;   /* "the queue's 20 attempts" */
    const char *setting; /* that moves it, and how to give it to sinkproof; NULL if none does */
};

/* The first limit that a delay of this kind meets; none if the sink is no worker. `redelivery_pause` is the
 * least time in which the worker got a message again during an outage, or TIME_NEVER if it never did. */
struct source_limit source_limit_of(struct text_pool *texts,
                                    const struct hosted *hosted_or_null,
                                    enum delay_kind kind,
                                    nanos redelivery_pause);

#endif
