/* The Pub/Sub sink and the Pub/Sub dead-letter queue; sinks/README.md describes both. */
#ifndef SINKS_PUBSUB_PUBSUB_SINK_H
#define SINKS_PUBSUB_PUBSUB_SINK_H

#include "sinks/retry.h"
#include "sinks/sink.h"

/* What Google's clients retry for Publish (pubsub_grpc_service_config.json). */
#define PUBSUB_RETRYABLE_CODES                                                                     \
    (RETRY_TRANSIENT_CODES | PORT_CODE_BIT(PORT_ABORTED) | PORT_CODE_BIT(PORT_CANCELLED) |         \
     PORT_CODE_BIT(PORT_INTERNAL) | PORT_CODE_BIT(PORT_UNKNOWN))

enum pubsub_event_id {
    PUBSUB_ID_NONE = 0,
    PUBSUB_ID_POSITION,
    PUBSUB_ID_RANDOM,
};

enum pubsub_sink_option {
#define OPTION(name, ...) PUBSUB_OPTION_##name,
#include "sinks/pubsub/options.def"
#undef OPTION
    PUBSUB_OPTION_COUNT,
};

/* Its serializer returns an encoded PubsubMessage. */
extern const struct sink_type pubsub_at_least_once;

enum pubsub_dead_letter_option {
    PUBSUB_DEAD_LETTER_TOPIC = 0,
    PUBSUB_DEAD_LETTER_OUTSTANDING,
    PUBSUB_DEAD_LETTER_TIMEOUT,
    PUBSUB_DEAD_LETTER_OPTION_COUNT,
};

/* A failure policy for any sink. Its env->options are values of this table, not the sink's. */
extern const struct sink_half pubsub_dead_letter_half;
extern const struct sink_option pubsub_dead_letter_options[PUBSUB_DEAD_LETTER_OPTION_COUNT];

#endif
