/* Record batches of format 2: https://kafka.apache.org/39/documentation.html#recordbatch */
#ifndef MODELS_WIRE_KAFKA_BATCH_H
#define MODELS_WIRE_KAFKA_BATCH_H

#include "models/wire/kafka/wire.h"
#include "sinks/port/kafka.h"

/* Read the one batch that a partition has in a Produce request, into all fields but its topic and
 * partition. A bad batch gets the error that a broker gives it. The records may point into `data`. */
void kafka_batch_read(struct kafka_memory *memory,
                      struct bytes data,
                      bool allows_zstd,
                      struct kafka_batch *batch);

/* Append a batch without compression. */
void kafka_batch_write(struct kafka_writer *writer,
                       struct text_pool *scratch,
                       const struct kafka_stored_batch *batch);

#endif
