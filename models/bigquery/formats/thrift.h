/* Reads Thrift's compact protocol, in which Parquet stores its metadata. A struct is a span of bytes,
 * whose fields are looked up by id. Bytes may be hostile.
 * https://github.com/apache/thrift/blob/master/doc/specs/thrift-compact-protocol.md */
#ifndef MODELS_BIGQUERY_FORMATS_THRIFT_H
#define MODELS_BIGQUERY_FORMATS_THRIFT_H

#include "sinks/base/bytes.h"

/* Zeroed, it is absent. */
struct thrift_value {
    uint8_t type;
    uint8_t item_type;  /* of a list */
    int64_t number;     /* an integer, a boolean, or the length of a list */
    struct bytes bytes; /* a string, the fields of a struct, or the items of a list */
};

/* Take a whole struct. If it is malformed or nested too deeply, the reader fails. */
struct thrift_value thrift_take_struct(struct byte_reader *reader);

/* A field of a struct; absent if there is none, or this is no struct. O(size of the struct). */
struct thrift_value thrift_field(struct thrift_value parent, int64_t id);

/* Take the first item off a list. False if there is none, or this is no list. */
bool thrift_next(struct thrift_value *list, struct thrift_value *item);

/* A zigzag varint. */
int64_t thrift_take_integer(struct byte_reader *reader);

#endif
