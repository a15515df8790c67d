/* Partitions that a worker both writes and consumes, such as the repartition topics of Kafka Streams. */
#ifndef MODELS_KAFKA_KAFKA_RELAYS_H
#define MODELS_KAFKA_KAFKA_RELAYS_H

#include "models/kafka/kafka_reads.h"

/* The worker consumes this partition. */
void kafka_relays_add(struct kafka *kafka, const struct kafka_partition *partition);

void kafka_relays_see_commit(struct kafka *kafka, const struct kafka_partition *committed);

/* Whether any, except those of the fed topics, has records beyond its committed offset. */
bool kafka_relays_hold_records(struct kafka *kafka);

#endif
