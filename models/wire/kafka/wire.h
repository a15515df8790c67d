/* The primitive types of Kafka's protocol: https://kafka.apache.org/protocol#protocol_types
 * A "flexible" version writes lengths as varints, and ends each struct with tagged fields. */
#ifndef MODELS_WIRE_KAFKA_WIRE_H
#define MODELS_WIRE_KAFKA_WIRE_H

#include "sim/os/buffer.h"
#include "sim/os/text.h"

#define KAFKA_DECODED_MAX ((size_t)128 << 20) /* of one request, decompressed and as structs */
#define KAFKA_ITEMS_MAX   10000u              /* topics, partitions or filters of one request */

/* Where a decoded request lives. */
struct kafka_memory {
    struct text_pool *scratch;
    size_t used;
    uint32_t item_count;
    bool is_over_limit;
};

/* Zeroed items, or NULL at the limit. */
void *kafka_take(struct kafka_memory *memory, size_t count, size_t size);

/* After the first error every read gives zero: check bytes.failed once at the end. */
struct kafka_reader {
    struct byte_reader bytes;
    bool is_flexible;
    struct kafka_memory *memory;
};

int16_t kafka_read_i16(struct kafka_reader *reader);
int32_t kafka_read_i32(struct kafka_reader *reader);
int64_t kafka_read_i64(struct kafka_reader *reader);
int64_t kafka_read_zigzag(struct kafka_reader *reader);

/* The data of a null is NULL; that of an empty value is not. Strings must be UTF-8. */
struct bytes kafka_read_string(struct kafka_reader *reader);
struct bytes kafka_read_bytes(struct kafka_reader *reader);
struct bytes kafka_read_zigzag_bytes(struct kafka_reader *reader);

/* The length of an array, counted towards KAFKA_ITEMS_MAX. A null one is empty. */
uint32_t kafka_read_count(struct kafka_reader *reader);
uint32_t kafka_read_nullable_count(struct kafka_reader *reader, bool *is_null);
void kafka_skip_tags(struct kafka_reader *reader);

/* The models number producers from 1, and have 0 where the protocol has -1. */
uint64_t kafka_read_producer_id(struct kafka_reader *reader);

struct kafka_writer {
    struct buffer bytes;
    bool is_flexible;
};

/* The low `size` bytes of a number, big-endian: at the end, or over what is at a place. */
void kafka_write_int(struct kafka_writer *writer, int64_t value, size_t size);
void kafka_patch_int(struct kafka_writer *writer, size_t place, int64_t value, size_t size);
void kafka_write_zigzag(struct kafka_writer *writer, int64_t value);
void kafka_write_string(struct kafka_writer *writer, struct bytes text);
void kafka_write_null_string(struct kafka_writer *writer);
/* The length of an array or of bytes. */
void kafka_write_count(struct kafka_writer *writer, size_t count);
void kafka_write_tags(struct kafka_writer *writer);

#endif
