/* Protobuf's wire format, from a descriptor set and a sample in protobuf's JSON mapping. Repeated
 * numbers are not packed, since every parser takes both forms. */
#include "models/values/decimal.h"
#include "models/values/json_span.h"
#include "models/values/times.h"
#include "scenarios/read/workers/binary/encoder.h"
#include "sim/os/seeds.h"
#include "sim/os/words.h"
#include "sinks/base/base64.h"
#include "sinks/port/bigquery_columns.h"
#include "sinks/port/wire.h"

#include <inttypes.h>
#include <string.h>

#define WRAPPERS                                                                                   \
    "DoubleValue FloatValue Int64Value UInt64Value Int32Value UInt32Value BoolValue StringValue "  \
    "BytesValue"
#define NANOS_IN_SECOND INT64_C(1000000000)

/* Field numbers and values of google/protobuf/descriptor.proto. */
enum {
    DESCRIPTOR_NAME = 1,
    SET_FILE = 1,
    FILE_PACKAGE = 2,
    FILE_MESSAGE = 4,
    MESSAGE_FIELD = 2,
    MESSAGE_NESTED = 3,
    MESSAGE_OPTIONS = 7,
    OPTIONS_MAP_ENTRY = 7,
    ENUM_VALUE = 2,
    VALUE_NUMBER = 2,
    MEMBER_NUMBER = 3,
    MEMBER_LABEL = 4,
    MEMBER_TYPE = 5,
    MEMBER_TYPE_NAME = 6,
    MEMBER_ONEOF = 9,
    MEMBER_JSON_NAME = 10,
    FILE_OPTIONS = 8,
    FILE_FEATURES = 50,
    MEMBER_OPTIONS = 8,
    MEMBER_FEATURES = 21,
    FEATURE_MESSAGE_ENCODING = 5,
    ENCODING_DELIMITED = 2,
    LABEL_REQUIRED = 2,
    LABEL_REPEATED = 3,
};

enum scalar_form {
    FORM_NONE = 0,
    FORM_REAL,
    FORM_SIGNED,
    FORM_ZIGZAG,
    FORM_UNSIGNED,
    FORM_BOOLEAN,
    FORM_STRING,
    FORM_BYTES,
    FORM_NAMED,
};

/* By FieldDescriptorProto.Type. */
static const struct scalar_type {
    const char *name;
    enum scalar_form form;
    uint32_t wire;
    bool is_wide;
} scalar_types[] = {
    [1] = {"a double", FORM_REAL, PORT_WIRE_FIXED64, true},
    [2] = {"a float", FORM_REAL, PORT_WIRE_FIXED32, false},
    [3] = {"an int64", FORM_SIGNED, PORT_WIRE_VARINT, true},
    [4] = {"a uint64", FORM_UNSIGNED, PORT_WIRE_VARINT, true},
    [5] = {"an int32", FORM_SIGNED, PORT_WIRE_VARINT, false},
    [6] = {"a fixed64", FORM_UNSIGNED, PORT_WIRE_FIXED64, true},
    [7] = {"a fixed32", FORM_UNSIGNED, PORT_WIRE_FIXED32, false},
    [8] = {"true or false", FORM_BOOLEAN, PORT_WIRE_VARINT, false},
    [9] = {"a string", FORM_STRING, PORT_WIRE_LENGTH, false},
    [11] = {"an object", FORM_NAMED, PORT_WIRE_LENGTH, false},
    [12] = {"a string in base64", FORM_BYTES, PORT_WIRE_LENGTH, false},
    [13] = {"a uint32", FORM_UNSIGNED, PORT_WIRE_VARINT, false},
    [14] = {"a name or number of its enum", FORM_NAMED, PORT_WIRE_VARINT, false},
    [15] = {"an sfixed32", FORM_SIGNED, PORT_WIRE_FIXED32, false},
    [16] = {"an sfixed64", FORM_SIGNED, PORT_WIRE_FIXED64, true},
    [17] = {"an sint32", FORM_ZIGZAG, PORT_WIRE_VARINT, false},
    [18] = {"an sint64", FORM_ZIGZAG, PORT_WIRE_VARINT, true},
};

/* --- descriptors ------------------------------------------------------------------------------- */

/* Take the next field of this number. At a malformed one, it stops and leaves *rest nonempty. */
static bool next_part(struct bytes *rest, uint32_t number, struct wire_field *part)
{
    while (rest->size > 0) {
        struct reading at = {.position = rest->data, .end = rest->data + rest->size};
        if (wire_read(&at, part) != ERR_OK) {
            return false;
        }
        *rest = (struct bytes){at.position, (size_t)(at.end - at.position)};
        if (part->number == number) {
            return true;
        }
    }
    return false;
}

/* Zero if there is none. */
static struct wire_field part_of(struct bytes descriptor, uint32_t number)
{
    struct wire_field part;
    return next_part(&descriptor, number, &part) ? part : (struct wire_field){0};
}

/* Define the messages and enums in a file, at depth 0, or in a message. Returns the number of messages. */
/* NOLINTBEGIN(misc-no-recursion): it stops at ENCODER_DEPTH_MAX */
static uint32_t define(struct text_pool *pool,
                       struct message_schema *schema,
                       struct message_type scope,
                       uint32_t depth)
{
    const uint32_t messages = depth == 0 ? FILE_MESSAGE : MESSAGE_NESTED; /* enums have the next */
    uint32_t count = 0;
    for (uint32_t number = messages; number <= messages + 1 && depth < ENCODER_DEPTH_MAX;
         number++) {
        struct wire_field part;
        for (struct bytes rest = scope.body; next_part(&rest, number, &part);) {
            const char *name =
                words_printable(pool, part_of(part.content, DESCRIPTOR_NAME).content);
            struct message_type type = {
                .name = scope.name[0] == '\0' ? name : text_format(pool, "%s.%s", scope.name, name),
                .body = part.content,
                .is_enum = number != messages};
            if (!type.is_enum) {
                count++;
                type.place = depth == 0 ? count : 0;
                (void)define(pool, schema, type, depth + 1);
                schema->root = type;
            }
            encoder_define(pool, schema, type);
        }
    }
    return count;
}
/* NOLINTEND(misc-no-recursion) */

/* protoc writes the user's file after its imports. If that has one message, it needs no name. */
/* An edition may encode messages like groups. */
static bool is_delimited(struct bytes options, uint32_t features)
{
    return part_of(part_of(options, features).content, FEATURE_MESSAGE_ENCODING).scalar ==
           ENCODING_DELIMITED;
}

const char *
protobuf_message_read(struct text_pool *pool, struct bytes set, struct message_schema *schema)
{
    bool has_delimited = false;
    for (struct wire_field file; next_part(&set, SET_FILE, &file);) {
        has_delimited |= is_delimited(part_of(file.content, FILE_OPTIONS).content, FILE_FEATURES);
        const struct message_type scope = {
            .name = words_printable(pool, part_of(file.content, FILE_PACKAGE).content),
            .body = file.content};
        if (define(pool, schema, scope, 0) != 1) {
            schema->root = (struct message_type){0};
        }
    }
    schema->format = schema->types == NULL ? MESSAGE_TEXT : MESSAGE_PROTOBUF;
    return set.size > 0    ? "the descriptor set is cut off or damaged"
           : has_delimited ? "the feature message_encoding = DELIMITED is not supported"
                           : NULL;
}

/* Without a json_name, a descriptor implies the name in lowerCamelCase. */
static bool is_called(struct bytes field, struct bytes key)
{
    const struct bytes name = part_of(field, DESCRIPTOR_NAME).content;
    const struct bytes given = part_of(field, MEMBER_JSON_NAME).content;
    size_t at = 0;
    bool is_implied = true;
    for (size_t i = 0; is_implied && i < name.size; i++) {
        const uint8_t letter = name.data[i];
        const bool rises = i > 0 && name.data[i - 1] == '_' && letter >= 'a' && letter <= 'z';
        is_implied = letter == '_' ||
                     (at < key.size && key.data[at++] == (rises ? letter - 'a' + 'A' : letter));
    }
    return bytes_equal(name, key) ||
           (given.size > 0 ? bytes_equal(given, key) : is_implied && at == key.size);
}

/* Empty if there is none. */
static struct bytes field_called(const struct message_type *message, struct bytes key)
{
    struct wire_field field;
    for (struct bytes rest = message->body; next_part(&rest, MESSAGE_FIELD, &field);) {
        if (is_called(field.content, key)) {
            return field.content;
        }
    }
    return (struct bytes){0};
}

static const char *type_name_of(struct message_encoder *encoder, struct bytes field)
{
    struct bytes name = part_of(field, MEMBER_TYPE_NAME).content;
    (void)words_skip(&name, ".");
    return words_printable(encoder->pool, name);
}

static const struct scalar_type *scalar_type_of(struct bytes field)
{
    const uint64_t type = part_of(field, MEMBER_TYPE).scalar;
    return &scalar_types[type < ARRAY_COUNT(scalar_types) ? type : 0];
}

/* --- single values ----------------------------------------------------------------------------- */

static void write_sized(struct message_encoder *encoder, struct bytes data)
{
    encoder_varint(encoder, data.size);
    buffer_append(&encoder->out, data);
}

static bool parse_unsigned(struct message_encoder *encoder, struct bytes text, uint64_t *number)
{
    int64_t with_exponent = 0;
    if (number_parse(words_printable(encoder->pool, text), number) == ERR_OK) {
        return true;
    }
    const bool fits = decimal_parse_i64(text, 0, &with_exponent) && with_exponent >= 0;
    *number = (uint64_t)with_exponent;
    return fits;
}

static bool write_integer(struct message_encoder *encoder,
                          const struct scalar_type *type,
                          struct sample_value value)
{
    const struct bytes text = encoder_text(encoder->pool, value.json);
    uint64_t bits = 0;
    int64_t number = 0;
    const bool fits =
        type->form == FORM_UNSIGNED
            ? parse_unsigned(encoder, text, &bits) && (type->is_wide || bits <= UINT32_MAX)
            : decimal_parse_i64(text, 0, &number) &&
                  (type->is_wide || (number >= INT32_MIN && number <= INT32_MAX));
    bits |= (uint64_t)number;
    if (type->form == FORM_ZIGZAG) {
        encoder_zigzag(encoder, number);
    } else if (type->wire == PORT_WIRE_VARINT) {
        encoder_varint(encoder, bits);
    } else {
        encoder_fixed(encoder, bits, type->is_wide);
    }
    return fits || encoder_refuse(encoder, value, type->name);
}

static bool write_text(struct message_encoder *encoder,
                       const struct scalar_type *type,
                       struct sample_value value)
{
    struct bytes data = encoder_text(encoder->pool, value.json);
    const bool fits = span_is(value.json, '"') &&
                      (type->form == FORM_STRING ||
                       base64_decode(data, text_memory(encoder->pool, data.size + 1, 1), &data));
    write_sized(encoder, data);
    return fits || encoder_refuse(encoder, value, type->name);
}

/* --- well-known types -------------------------------------------------------------------------- */

/* The fraction is read apart, since times_parse keeps only microseconds. */
static const char *timestamp_fields(struct text_pool *pool, struct bytes json)
{
    const char *text = text_copy(pool, span_raw(json));
    const char *point = text + strcspn(text, ".");
    const int size = *point == '\0' ? 0 : 1 + (int)strspn(point + 1, "0123456789");
    const char *whole = text_format(pool, "%.*s%s", (int)(point - text), text, point + size);
    int64_t micros = 0;
    int64_t fraction = 0;
    if (size > 10 || !times_parse(BIGQUERY_FIELD_TIMESTAMP, bytes_of_text(whole), &micros) ||
        !decimal_parse_i64(bytes_of_text(text_format(pool, "0%.*s", size, point)), 9, &fraction)) {
        return NULL;
    }
    return text_format(
        pool, "{\"seconds\":%" PRId64 ",\"nanos\":%" PRId64 "}", micros / 1000000, fraction);
}

static const char *duration_fields(struct text_pool *pool, struct bytes json)
{
    const struct bytes text = span_raw(json);
    int64_t total = 0;
    if (text.size < 2 || text.data[text.size - 1] != 's' ||
        !decimal_parse_i64((struct bytes){text.data, text.size - 1}, 9, &total)) {
        return NULL;
    }
    return text_format(pool,
                       "{\"seconds\":%" PRId64 ",\"nanos\":%" PRId64 "}",
                       total / NANOS_IN_SECOND,
                       total % NANOS_IN_SECOND);
}

static const char *kind_of_value(struct bytes json)
{
    return span_is(json, '{')                  ? "struct_value"
           : span_is(json, '[')                ? "list_value"
           : span_is(json, '"')                ? "string_value"
           : words_contain("true false", json) ? "bool_value"
                                               : "number_value";
}

/* Rewrite the special JSON of a well-known type as an object of its fields. Other JSON stays. */
static struct bytes
as_fields(struct text_pool *pool, const struct message_type *type, struct bytes json)
{
    struct bytes name = bytes_of_text(type->name);
    if (!words_skip(&name, "google.protobuf.")) {
        return json;
    }
    if (words_equal(name, "Value") && span_is(json, 'n')) {
        return BYTES_LITERAL("{\"null_value\":0}");
    }
    const char *only = words_contain(WRAPPERS, name)    ? "value"
                       : words_equal(name, "Struct")    ? "fields"
                       : words_equal(name, "ListValue") ? "values"
                       : words_equal(name, "Value")     ? kind_of_value(json)
                                                        : NULL;
    const char *fields = only != NULL
                             ? text_format(pool, "{\"%s\":%s}", only, text_copy(pool, json))
                         : words_equal(name, "Timestamp") ? timestamp_fields(pool, json)
                         : words_equal(name, "Duration")  ? duration_fields(pool, json)
                                                          : NULL;
    return fields == NULL ? json : bytes_of_text(fields);
}

/* --- messages ---------------------------------------------------------------------------------- */

/* NOLINTBEGIN(misc-no-recursion): encoder_step bounds the depth */
static bool write_message(struct message_encoder *encoder,
                          const struct message_type *type,
                          struct sample_value value);

static bool
write_named(struct message_encoder *encoder, struct bytes field, struct sample_value value)
{
    const char *name = type_name_of(encoder, field);
    const struct message_type *type = encoder_type(encoder->schema, name);
    if (type == NULL) {
        encoder->problem_or_null = text_format(
            encoder->pool,
            "%s has the type %s, which the descriptor set lacks; give protoc --include_imports",
            value.path,
            name);
        return false;
    }
    if (type->is_enum) {
        struct wire_field symbol;
        for (struct bytes rest = type->body; next_part(&rest, ENUM_VALUE, &symbol);) {
            if (bytes_equal(part_of(symbol.content, DESCRIPTOR_NAME).content,
                            span_raw(value.json))) {
                encoder_varint(encoder, part_of(symbol.content, VALUE_NUMBER).scalar);
                return true;
            }
        }
        return write_integer(encoder, scalar_type_of(field), value);
    }
    const struct buffer outer = encoder->out;
    encoder->out = (struct buffer){0};
    const bool fits = write_message(encoder, type, value);
    struct buffer inner = encoder->out;
    encoder->out = outer;
    write_sized(encoder, buffer_bytes(&inner));
    buffer_fini(&inner);
    return fits;
}

static bool
write_one(struct message_encoder *encoder, struct bytes field, struct sample_value value)
{
    const struct scalar_type *type = scalar_type_of(field);
    encoder_varint(encoder, part_of(field, MEMBER_NUMBER).scalar << 3 | type->wire);
    switch (is_delimited(part_of(field, MEMBER_OPTIONS).content, MEMBER_FEATURES) ? FORM_NONE
                                                                                  : type->form) {
    case FORM_NONE:
        return encoder_refuse(encoder, value, "no value, since groups are not supported");
    case FORM_REAL:
        return encoder_real(encoder, value, type->is_wide);
    case FORM_SIGNED:
    case FORM_ZIGZAG:
    case FORM_UNSIGNED:
        return write_integer(encoder, type, value);
    case FORM_BOOLEAN:
        value.json = encoder_text(encoder->pool, value.json); /* a map's key is quoted */
        return encoder_boolean(encoder, value);
    case FORM_STRING:
    case FORM_BYTES:
        return write_text(encoder, type, value);
    case FORM_NAMED:
        return write_named(encoder, field, value);
    }
    UNREACHABLE();
}

static bool
write_repeated(struct message_encoder *encoder, struct bytes field, struct sample_value value)
{
    struct text_pool *pool = encoder->pool;
    const struct message_type *type = encoder_type(encoder->schema, type_name_of(encoder, field));
    const bool is_map =
        type != NULL &&
        part_of(part_of(type->body, MESSAGE_OPTIONS).content, OPTIONS_MAP_ENTRY).scalar != 0;
    bool fits = span_is(value.json, is_map ? '{' : '[') ||
                encoder_refuse(encoder, value, is_map ? "an object" : "an array");
    struct bytes rest = value.json;
    struct bytes key = {0};
    struct bytes json = {0};
    while (fits && is_map && span_next_member(&rest, &key, &json)) {
        const char *entry = text_format(
            pool, "{\"key\":%s,\"value\":%s}", text_copy(pool, key), text_copy(pool, json));
        fits = write_one(
            encoder, field, encoder_member(encoder, value, span_raw(key), bytes_of_text(entry)));
    }
    for (uint32_t i = 0; fits && !is_map && span_next_item(&rest, &json); i++) {
        fits = write_one(encoder, field, encoder_item(encoder, value, i, json));
    }
    return fits;
}

/* The value that an object gives a field. Null leaves it unset, unless it is a Value. */
static struct bytes
value_for(struct message_encoder *encoder, struct bytes field, struct bytes object)
{
    struct bytes key = {0};
    for (struct bytes json = {0}; span_next_member(&object, &key, &json);) {
        if (is_called(field, span_raw(key)) &&
            (!span_is(json, 'n') ||
             strcmp(type_name_of(encoder, field), "google.protobuf.Value") == 0)) {
            return json;
        }
    }
    return (struct bytes){0};
}

static bool write_fields(struct message_encoder *encoder,
                         const struct message_type *type,
                         struct sample_value value)
{
    bool fits = true;
    struct wire_field last_oneof = {0}; /* the fields of a oneof are adjacent */
    struct wire_field part;
    for (struct bytes rest = type->body; fits && next_part(&rest, MESSAGE_FIELD, &part);) {
        const struct bytes field = part.content;
        const uint64_t label = part_of(field, MEMBER_LABEL).scalar;
        const struct wire_field oneof = part_of(field, MEMBER_ONEOF);
        const struct sample_value member = encoder_member(encoder,
                                                          value,
                                                          part_of(field, DESCRIPTOR_NAME).content,
                                                          value_for(encoder, field, value.json));
        if (member.json.size == 0) {
            fits = label != LABEL_REQUIRED ||
                   encoder_refuse(encoder, member, "a value, since it is required");
        } else if (oneof.number != 0 && last_oneof.number != 0 &&
                   oneof.scalar == last_oneof.scalar) {
            fits = encoder_refuse(encoder, member, "only one field of a oneof");
        } else {
            last_oneof = oneof;
            fits = label == LABEL_REPEATED ? write_repeated(encoder, field, member)
                                           : write_one(encoder, field, member);
        }
    }
    return fits;
}

static bool write_message(struct message_encoder *encoder,
                          const struct message_type *type,
                          struct sample_value value)
{
    if (!encoder_step(encoder, value)) {
        return false;
    }
    value.json = as_fields(encoder->pool, type, value.json);
    if (!span_is(value.json, '{')) {
        return encoder_refuse(encoder, value, text_format(encoder->pool, "a %s", type->name));
    }
    struct bytes key = {0};
    struct bytes json = {0};
    for (struct bytes rest = value.json; span_next_member(&rest, &key, &json);) {
        if (field_called(type, span_raw(key)).size == 0) {
            return encoder_refuse(encoder,
                                  encoder_member(encoder, value, span_raw(key), json),
                                  text_format(encoder->pool, "only the fields of %s", type->name));
        }
    }
    return write_fields(encoder, type, value);
}
/* NOLINTEND(misc-no-recursion) */

bool protobuf_message_write(struct message_encoder *encoder, struct sample_value value)
{
    return write_message(encoder, &encoder->schema->root, value);
}
