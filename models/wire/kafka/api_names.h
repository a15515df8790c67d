/* The names of Kafka's APIs, also of those that are not served. */
#ifndef MODELS_WIRE_KAFKA_API_NAMES_H
#define MODELS_WIRE_KAFKA_API_NAMES_H

#include "sim/os/text.h"

/* "Fetch", or "API 68" for a rare one. */
const char *kafka_api_name(struct text_pool *texts, int key);

#endif
