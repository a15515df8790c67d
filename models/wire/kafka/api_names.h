/* The names of Kafka's APIs, also of those that are not served. */
#ifndef MODELS_WIRE_KAFKA_API_NAMES_H
#define MODELS_WIRE_KAFKA_API_NAMES_H

#include "sim/os/text.h"

enum {
    KAFKA_CONSUMER_GROUP_HEARTBEAT = 68,
    KAFKA_SHARE_GROUP_HEARTBEAT = 76,
    KAFKA_STREAMS_GROUP_HEARTBEAT = 88,
};

/* "Fetch", or "API 68" for a rare one. */
const char *kafka_api_name(struct text_pool *texts, int key);

#endif
