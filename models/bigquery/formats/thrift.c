#include "models/bigquery/formats/thrift.h"

#define DEPTH_MAX 16u

enum thrift_type {
    THRIFT_STOP = 0,
    THRIFT_TRUE,
    THRIFT_FALSE,
    THRIFT_BYTE,
    THRIFT_I16,
    THRIFT_I32,
    THRIFT_I64,
    THRIFT_DOUBLE,
    THRIFT_BINARY,
    THRIFT_LIST,
    THRIFT_SET,
    THRIFT_MAP, /* Parquet has none */
    THRIFT_STRUCT,
};

int64_t thrift_take_integer(struct byte_reader *reader)
{
    const uint64_t coded = byte_reader_varint(reader);
    return (int64_t)(coded >> 1 ^ (0 - (coded & 1)));
}

/* A length, which cannot exceed the bytes that are left. */
static size_t take_length(struct byte_reader *reader)
{
    const uint64_t length = byte_reader_varint(reader);
    reader->failed = reader->failed || length > byte_reader_left(reader);
    return reader->failed ? 0 : (size_t)length;
}

/* NOLINTBEGIN(misc-no-recursion): at most DEPTH_MAX deep */
static struct thrift_value take_value(struct byte_reader *reader, uint8_t type, uint32_t depth);

/* The id is that of the previous field, and then of this one. False at the end of the struct. */
static bool
take_field(struct byte_reader *reader, uint32_t depth, int64_t *id, struct thrift_value *value)
{
    const uint8_t header = byte_reader_u8(reader);
    const uint8_t type = header & 15;
    if (type == THRIFT_STOP) {
        return false;
    }
    *id = header >> 4 == 0 ? (int16_t)thrift_take_integer(reader) : *id + (header >> 4);
    *value = type <= THRIFT_FALSE ? (struct thrift_value){type, .number = type == THRIFT_TRUE}
                                  : take_value(reader, type, depth);
    return !reader->failed;
}

static struct thrift_value take_value(struct byte_reader *reader, uint8_t type, uint32_t depth)
{
    struct thrift_value value = {.type = type};
    size_t start = reader->offset;
    if (type == THRIFT_STOP || type == THRIFT_MAP || type > THRIFT_STRUCT || depth > DEPTH_MAX) {
        reader->failed = true;
    } else if (type <= THRIFT_BYTE) {
        value.number = byte_reader_u8(reader);
    } else if (type <= THRIFT_I64) {
        value.number = thrift_take_integer(reader);
    } else if (type <= THRIFT_BINARY) {
        value.bytes = byte_reader_bytes(reader, type == THRIFT_DOUBLE ? 8 : take_length(reader));
    } else if (type == THRIFT_STRUCT) {
        struct thrift_value field;
        for (int64_t id = 0; take_field(reader, depth + 1, &id, &field);) {
        }
    } else {
        const uint8_t header = byte_reader_u8(reader);
        value.item_type = header & 15;
        value.number = header >> 4 == 15 ? (int64_t)take_length(reader) : header >> 4;
        start = reader->offset;
        for (int64_t i = 0; i < value.number && !reader->failed; i++) {
            (void)take_value(reader, value.item_type, depth + 1);
        }
    }
    if (type > THRIFT_BINARY && !reader->failed) {
        value.bytes = (struct bytes){reader->data + start, reader->offset - start};
    }
    return reader->failed ? ((struct thrift_value){0}) : value;
}
/* NOLINTEND(misc-no-recursion) */

struct thrift_value thrift_take_struct(struct byte_reader *reader)
{
    return take_value(reader, THRIFT_STRUCT, 0);
}

struct thrift_value thrift_field(struct thrift_value parent, int64_t id)
{
    struct byte_reader reader;
    struct thrift_value value;
    byte_reader_init(&reader, parent.bytes);
    for (int64_t at = 0; parent.type == THRIFT_STRUCT && take_field(&reader, 0, &at, &value);) {
        if (at == id) {
            return value;
        }
    }
    return (struct thrift_value){0};
}

bool thrift_next(struct thrift_value *list, struct thrift_value *item)
{
    if (list->type != THRIFT_LIST || list->number == 0) {
        return false;
    }
    struct byte_reader reader;
    byte_reader_init(&reader, list->bytes);
    *item = take_value(&reader, list->item_type, 0);
    list->bytes = byte_reader_bytes(&reader, byte_reader_left(&reader));
    list->number--;
    return true;
}
