/* Protobuf's JSON mapping for messages with port tables: https://protobuf.dev/programming-guides/json/
 * It covers integers, doubles, booleans, enums, strings, bytes, maps with string keys, Timestamp,
 * Duration (not negative), FieldMask and NullValue, and reads Int32Value and Int64Value. Members that a
 * table lacks are skipped; see unread_fields.h. */
#ifndef MODELS_WIRE_REST_PROTO_JSON_H
#define MODELS_WIRE_REST_PROTO_JSON_H

#include "models/wire/served.h"

/* The names of the enum in every field of one name, from value 0, separated by spaces. */
struct proto_enum {
    const char *field;
    const char *names;
    const struct port_message *owner_or_null; /* only the field of this message */
};

struct proto_json {
    struct text_pool *scratch;
    const struct proto_enum *enums; /* ends with a zeroed one */
    const char *bad_field;          /* read: after a failure */
    struct unread_fields unread;    /* read */
    uint32_t depth;                 /* private */
};

/* Whether a name is that of a field in either spelling, as page_size or pageSize. */
bool proto_json_is_spelling(const char *field, struct bytes name);

/* The field with such a name; NULL if there is none. */
const struct port_field *proto_json_field(const struct port_message *message, struct bytes name);

/* Set fields of a struct from an object, or one field from a value. False if one has the wrong form. */
bool proto_json_read(struct proto_json *codec,
                     const struct port_message *message,
                     json_t *object,
                     void *value);
bool proto_json_read_field(struct proto_json *codec,
                           const struct port_field *field,
                           json_t *json,
                           void *value);

json_t *
proto_json_write(struct proto_json *codec, const struct port_message *message, const void *value);

#endif
