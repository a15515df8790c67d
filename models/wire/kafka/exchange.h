/* One Kafka request and its response, as a call of the kafka model. Neither has its size prefix here.
 * Results live in `scratch`. */
#ifndef MODELS_WIRE_KAFKA_EXCHANGE_H
#define MODELS_WIRE_KAFKA_EXCHANGE_H

#include "models/wire/kafka/clusters.h"
#include "sim/os/text.h"
#include "sinks/port/port.h"

enum kafka_action {
    KAFKA_CLOSE = 0, /* the connection */
    KAFKA_RESPOND,   /* with nothing, if the client asked for no acknowledgement */
    KAFKA_CALL,      /* the model; then kafka_exchange_finish says what to do */
};

struct kafka_step {
    enum kafka_action action;
    const char *problem_or_null; /* CLOSE: what is wrong with the request */
    struct bytes response;       /* RESPOND */
    /* CALL */
    const struct port_method *method;
    const void *payload;
    struct bytes topic; /* the first that the request names; may be empty */
};

struct kafka_step kafka_exchange_start(struct text_pool *scratch,
                                       struct bytes request,
                                       struct kafka_listener listener);

/* Takes the same request and listener again. Never says KAFKA_CALL. */
struct kafka_step kafka_exchange_finish(struct text_pool *scratch,
                                        struct bytes request,
                                        struct kafka_listener listener,
                                        const struct port_answer *answer);

#endif
