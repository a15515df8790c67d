/* The compressions of a record batch. */
#ifndef MODELS_WIRE_KAFKA_COMPRESSION_H
#define MODELS_WIRE_KAFKA_COMPRESSION_H

#include "sim/os/buffer.h"
#include "sinks/base/err.h"

/* The numbers are those of a batch's attributes. */
enum kafka_compression {
    KAFKA_UNCOMPRESSED = 0,
    KAFKA_GZIP,
    KAFKA_SNAPPY,
    KAFKA_LZ4,
    KAFKA_ZSTD,
};

/* Fill the empty buffer `plain`. ERR_OK, ERR_CORRUPT, ERR_LIMIT (more than size_max bytes). */
MUST_USE enum err kafka_decompress(enum kafka_compression compression,
                                   struct bytes compressed,
                                   size_t size_max,
                                   struct buffer *plain);

#endif
