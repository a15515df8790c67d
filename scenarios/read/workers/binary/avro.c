/* Avro's binary encoding of one datum. A sample is plain JSON, or has Avro's JSON encoding, in which a
 * union's value is wrapped in the name of its branch. */
#include "models/values/decimal.h"
#include "models/values/json_span.h"
#include "models/values/times.h"
#include "scenarios/read/workers/binary/encoder.h"
#include "sim/os/words.h"
#include "sinks/port/bigquery_columns.h"

#include <ctype.h>
#include <string.h>

#define PRIMITIVES    "null boolean int long float double bytes string"
#define NAMED         "record error enum fixed"
#define TIME_SIZE_MAX 64u
#define SCALE_MAX     38

struct avro_type {
    struct bytes json;
    const char *within; /* the full name of the innermost named type, which may be this one */
};

static struct bytes kind_of(struct bytes json)
{
    return span_raw(span_is(json, '{') ? span_member(json, "type") : json);
}

static const char *full_name(struct text_pool *pool, struct avro_type type, struct bytes name)
{
    const char *own = words_printable(pool, name);
    const char *dot = strrchr(type.within, '.');
    const struct bytes given = span_member(type.json, "namespace");
    const struct bytes space = given.size > 0
                                   ? span_raw(given)
                                   : (struct bytes){(const uint8_t *)type.within,
                                                    dot == NULL ? 0 : (size_t)(dot - type.within)};
    return space.size == 0 || strchr(own, '.') != NULL
               ? own
               : text_format(pool, "%s.%s", words_printable(pool, space), own);
}

/* Follow a reference, or enter a definition. The result has no JSON if the type is unknown. */
static struct avro_type
resolve(struct text_pool *pool, const struct message_schema *schema, struct avro_type type)
{
    const struct bytes kind = kind_of(type.json);
    if (span_is(type.json, '[') || words_contain(PRIMITIVES " array map", kind)) {
        return type;
    }
    if (words_contain(NAMED, kind)) {
        return (struct avro_type){type.json,
                                  full_name(pool, type, span_raw(span_member(type.json, "name")))};
    }
    const struct message_type *named = encoder_type(schema, full_name(pool, type, kind));
    named = named != NULL ? named : encoder_type(schema, words_printable(pool, kind));
    if (named == NULL) {
        return (struct avro_type){.within = ""};
    }
    return (struct avro_type){named->body, named->name};
}

static struct avro_type items_of(struct avro_type type)
{
    const bool is_map = words_equal(kind_of(type.json), "map");
    return (struct avro_type){span_member(type.json, is_map ? "values" : "items"), type.within};
}

/* Empty unless the member is an array. */
static struct bytes list_of(struct avro_type type, const char *key)
{
    const struct bytes list = span_member(type.json, key);
    return span_is(list, '[') ? list : BYTES_LITERAL("[]");
}

/* NOLINTBEGIN(misc-no-recursion): JSON has at most SPAN_DEPTH_MAX levels */
static const char *
define(struct text_pool *pool, struct message_schema *schema, struct avro_type given)
{
    const struct avro_type type = resolve(pool, schema, given);
    const struct bytes kind = kind_of(given.json);
    const bool is_union = span_is(given.json, '[');
    if (type.json.size == 0) {
        return text_format(pool,
                           "in %s, the type %s is not defined before its use",
                           given.within[0] == '\0' ? "the schema" : given.within,
                           given.json.size == 0 ? "of a field or item"
                                                : words_printable(pool, given.json));
    }
    if (words_contain("array map", kind)) {
        return define(pool, schema, items_of(type));
    }
    if (words_contain(NAMED, kind)) {
        encoder_define(pool, schema, (struct message_type){.name = type.within, .body = type.json});
    }
    const char *problem = NULL;
    struct bytes rest = is_union ? given.json : list_of(given, "fields");
    for (struct bytes item = {0}; problem == NULL && span_next_item(&rest, &item);) {
        problem =
            define(pool,
                   schema,
                   (struct avro_type){is_union ? item : span_member(item, "type"), type.within});
    }
    return problem;
}
/* NOLINTEND(misc-no-recursion) */

const char *
avro_message_read(struct text_pool *pool, struct bytes json, struct message_schema *schema)
{
    schema->format = MESSAGE_AVRO;
    schema->root = (struct message_type){.name = "", .body = json};
    return define(pool, schema, (struct avro_type){json, ""});
}

/* --- single values ----------------------------------------------------------------------------- */

static void write_sized(struct message_encoder *encoder, struct bytes data)
{
    encoder_zigzag(encoder, (int64_t)data.size);
    buffer_append(&encoder->out, data);
}

/* The parser of times knows only six digits of a fraction, so the next three are taken out first. */
static bool parse_nanos(uint32_t form, struct bytes text, int64_t *number)
{
    uint8_t shorter[TIME_SIZE_MAX];
    size_t size = 0;
    int64_t rest = 0;
    int64_t unit = 100;
    const size_t point = words_find(text, BYTES_LITERAL("."), 0);
    bool is_in_fraction = false;
    for (size_t i = 0; i < text.size && text.size <= sizeof shorter; i++) {
        is_in_fraction = i == point || (is_in_fraction && isdigit(text.data[i]));
        if (is_in_fraction && i > point + 6 && unit > 0) {
            rest += (text.data[i] - '0') * unit;
            unit /= 10;
        } else {
            shorter[size++] = text.data[i];
        }
    }
    const bool fits = times_parse(form, (struct bytes){shorter, size}, number) &&
                      *number > INT64_MIN / 1000 && *number < INT64_MAX / 1000;
    *number = fits ? *number * 1000 + rest : 0;
    return fits;
}

static bool parse_time(struct avro_type type, struct bytes text, int64_t *number)
{
    static const struct {
        const char *name;
        uint32_t form;
        int64_t unit;
    } times[] = {
        {"date", BIGQUERY_FIELD_DATE, 1},
        {"time-millis", BIGQUERY_FIELD_TIME, 1000},
        {"time-micros", BIGQUERY_FIELD_TIME, 1},
        {"timestamp-millis", BIGQUERY_FIELD_TIMESTAMP, 1000},
        {"timestamp-micros", BIGQUERY_FIELD_TIMESTAMP, 1},
        {"local-timestamp-millis", BIGQUERY_FIELD_DATETIME, 1000},
        {"local-timestamp-micros", BIGQUERY_FIELD_DATETIME, 1},
    };
    const struct bytes logical = span_raw(span_member(type.json, "logicalType"));
    if (words_contain("timestamp-nanos local-timestamp-nanos", logical)) {
        return parse_nanos(logical.data[0] == 'l' ? BIGQUERY_FIELD_DATETIME
                                                  : BIGQUERY_FIELD_TIMESTAMP,
                           text,
                           number);
    }
    for (size_t i = 0; i < ARRAY_COUNT(times); i++) {
        if (words_equal(logical, times[i].name) && times_parse(times[i].form, text, number) &&
            *number % times[i].unit == 0) {
            *number /= times[i].unit;
            return true;
        }
    }
    return false;
}

static bool
write_integer(struct message_encoder *encoder, struct avro_type type, struct sample_value value)
{
    const bool is_long = words_equal(kind_of(type.json), "long");
    int64_t number = 0;
    const bool is_read = span_is(value.json, '"') ? parse_time(type, span_raw(value.json), &number)
                                                  : decimal_parse_i64(value.json, 0, &number);
    encoder_zigzag(encoder, number);
    return (is_read && (is_long || (number >= INT32_MIN && number <= INT32_MAX))) ||
           encoder_refuse(encoder, value, words_printable(encoder->pool, type.json));
}

/* Zero if it is missing or no number. */
static int64_t attribute_of(struct avro_type type, const char *key)
{
    const struct bytes text = span_member(type.json, key);
    int64_t number = 0;
    return text.size > 0 && decimal_parse_i64(text, 0, &number) ? number : 0;
}

/* Big-endian two's complement, extended to the size of a fixed. */
static bool add_decimal(struct avro_type type, struct bytes text, struct buffer *data)
{
    const int64_t scale = attribute_of(type, "scale");
    const int64_t size = attribute_of(type, "size");
    struct decimal number;
    if (scale < 0 || scale > SCALE_MAX || size > (int64_t)DECIMAL_SIZE ||
        !decimal_parse(text, (uint32_t)scale, &number) || number.rounded ||
        decimal_digit_count(number) > attribute_of(type, "precision")) {
        return false;
    }
    uint8_t room[DECIMAL_SIZE];
    const struct bytes little = decimal_to_bytes(number, room);
    for (int64_t i = (int64_t)little.size; i < size; i++) {
        *BUFFER_ADD(data, uint8_t) = little.data[little.size - 1] >= 0x80 ? 0xff : 0;
    }
    for (size_t i = little.size; i > 0; i--) {
        *BUFFER_ADD(data, uint8_t) = little.data[i - 1];
    }
    return true;
}

/* Each character up to U+00FF stands for one byte. */
static bool add_characters(struct bytes text, struct buffer *data)
{
    for (size_t i = 0; i < text.size; i++) {
        uint8_t byte = text.data[i];
        if (byte >= 0x80) {
            if ((byte & 0xfe) != 0xc2 || ++i == text.size) {
                return false;
            }
            byte = (uint8_t)(byte << 6 | (text.data[i] & 0x3f));
        }
        *BUFFER_ADD(data, uint8_t) = byte;
    }
    return true;
}

/* In Avro's JSON, a string is a decimal's bytes, and those may be digits. Nobody writes a whole number with
 * a leading zero, so "09" is two bytes. Any other text that reads as a number is one. */
static bool is_number(struct bytes text)
{
    const bool has_leading_zero = text.size > 1 && text.data[0] == '0' && isdigit(text.data[1]);
    return (!has_leading_zero || memchr(text.data, '.', text.size) != NULL) &&
           decimal_parse(text, 0, &(struct decimal){0});
}

static bool
write_bytes(struct message_encoder *encoder, struct avro_type type, struct sample_value value)
{
    const struct bytes text = encoder_text(encoder->pool, value.json);
    const bool is_decimal =
        words_equal(span_raw(span_member(type.json, "logicalType")), "decimal") && is_number(text);
    struct buffer data = {0};
    bool fits = is_decimal ? add_decimal(type, text, &data)
                           : span_is(value.json, '"') && add_characters(text, &data);
    if (words_equal(kind_of(type.json), "fixed")) {
        fits = fits && (int64_t)data.size == attribute_of(type, "size");
        buffer_append(&encoder->out, buffer_bytes(&data));
    } else {
        write_sized(encoder, buffer_bytes(&data));
    }
    buffer_fini(&data);
    return fits || encoder_refuse(encoder, value, words_printable(encoder->pool, type.json));
}

static bool
write_symbol(struct message_encoder *encoder, struct avro_type type, struct sample_value value)
{
    struct bytes rest = list_of(type, "symbols");
    struct bytes symbol = {0};
    for (int64_t i = 0; span_next_item(&rest, &symbol); i++) {
        if (bytes_equal(symbol, value.json)) {
            encoder_zigzag(encoder, i);
            return true;
        }
    }
    return encoder_refuse(
        encoder, value, text_format(encoder->pool, "a symbol of %s", type.within));
}

/* --- nested values ----------------------------------------------------------------------------- */

/* NOLINTBEGIN(misc-no-recursion): encoder_step bounds the depth */
static bool
write_value(struct message_encoder *encoder, struct avro_type given, struct sample_value value);

static bool has_field(struct avro_type record, struct bytes name)
{
    struct bytes rest = list_of(record, "fields");
    for (struct bytes field = {0}; span_next_item(&rest, &field);) {
        if (bytes_equal(span_member(field, "name"), name)) {
            return true;
        }
    }
    return false;
}

static bool
write_record(struct message_encoder *encoder, struct avro_type type, struct sample_value value)
{
    if (!span_is(value.json, '{')) {
        return encoder_refuse(encoder, value, "an object");
    }
    struct bytes name = {0};
    struct bytes json = {0};
    for (struct bytes rest = value.json; span_next_member(&rest, &name, &json);) {
        if (!has_field(type, name)) {
            return encoder_refuse(encoder,
                                  encoder_member(encoder, value, span_raw(name), json),
                                  text_format(encoder->pool, "only the fields of %s", type.within));
        }
    }
    bool fits = true;
    struct bytes rest = list_of(type, "fields");
    for (struct bytes field = {0}; fits && span_next_item(&rest, &field);) {
        name = span_raw(span_member(field, "name"));
        json = span_member(value.json, text_copy(encoder->pool, name));
        json = json.size > 0 ? json : span_member(field, "default");
        fits = write_value(encoder,
                           (struct avro_type){span_member(field, "type"), type.within},
                           encoder_member(encoder, value, name, json));
    }
    return fits;
}

/* An array or a map, as one block. */
static bool
write_block(struct message_encoder *encoder, struct avro_type type, struct sample_value value)
{
    const bool is_map = words_equal(kind_of(type.json), "map");
    if (!span_is(value.json, is_map ? '{' : '[')) {
        return encoder_refuse(encoder, value, is_map ? "an object" : "an array");
    }
    struct bytes name = {0};
    struct bytes json = {0};
    struct bytes rest = value.json;
    uint32_t count = 0;
    while (is_map ? span_next_member(&rest, &name, &json) : span_next_item(&rest, &json)) {
        count++;
    }
    if (count > 0) {
        encoder_zigzag(encoder, count);
    }
    bool fits = true;
    for (rest = value.json; fits && is_map && span_next_member(&rest, &name, &json);) {
        write_sized(encoder, encoder_text(encoder->pool, name));
        fits = write_value(
            encoder, items_of(type), encoder_member(encoder, value, span_raw(name), json));
    }
    for (uint32_t i = 0; fits && !is_map && span_next_item(&rest, &json); i++) {
        fits = write_value(encoder, items_of(type), encoder_item(encoder, value, i, json));
    }
    encoder_zigzag(encoder, 0);
    return fits;
}

/* The value of {"BRANCH": VALUE}; empty if the JSON has another form. */
static struct bytes unwrap(struct avro_type branch, struct bytes json)
{
    const struct bytes kind = kind_of(branch.json);
    struct bytes name = {0};
    struct bytes inner = {0};
    const bool is_wrapped =
        span_is(json, '{') && span_next_member(&json, &name, &inner) &&
        bytes_equal(span_raw(name),
                    words_contain(NAMED, kind) ? bytes_of_text(branch.within) : kind) &&
        !span_next_member(&json, &name, &(struct bytes){0});
    return is_wrapped ? inner : (struct bytes){0};
}

/* Take the branch that the value names, or else the first that it fits. */
static bool
write_union(struct message_encoder *encoder, struct avro_type type, struct sample_value value)
{
    const size_t start = encoder->out.size;
    const char *problem = NULL;
    for (uint32_t round = 0; round < 2; round++) {
        struct bytes rest = type.json;
        struct avro_type branch = type;
        for (int64_t i = 0; span_next_item(&rest, &branch.json); i++) {
            struct sample_value own = {value.json, value.path, value.depth + 1};
            if (round == 0) {
                own.json = unwrap(resolve(encoder->pool, encoder->schema, branch), value.json);
            }
            if (round == 0 && own.json.size == 0) {
                continue;
            }
            encoder_zigzag(encoder, i);
            if (write_value(encoder, branch, own)) {
                return true;
            }
            encoder->out.size = start;
            if (problem == NULL && !words_equal(kind_of(branch.json), "null")) {
                problem = encoder->problem_or_null;
            }
        }
    }
    encoder->problem_or_null = problem;
    return problem == NULL && encoder_refuse(encoder, value, "null");
}

static bool
write_value(struct message_encoder *encoder, struct avro_type given, struct sample_value value)
{
    if (!encoder_step(encoder, value)) {
        return false;
    }
    const struct avro_type type = resolve(encoder->pool, encoder->schema, given);
    const struct bytes kind = kind_of(type.json);
    if (span_is(type.json, '[')) {
        return write_union(encoder, type, value);
    }
    if (words_equal(kind, "null")) {
        return value.json.size == 0 || span_is(value.json, 'n') ||
               encoder_refuse(encoder, value, "null");
    }
    if (value.json.size == 0) {
        return encoder_refuse(encoder, value, "a value, since the schema has no default");
    }
    if (words_equal(kind, "string")) {
        write_sized(encoder, encoder_text(encoder->pool, value.json));
        return span_is(value.json, '"') || encoder_refuse(encoder, value, "a string");
    }
    if (words_contain("float double", kind)) {
        return encoder_real(encoder, value, words_equal(kind, "double"));
    }
    return words_equal(kind, "boolean")         ? encoder_boolean(encoder, value)
           : words_contain("int long", kind)    ? write_integer(encoder, type, value)
           : words_contain("bytes fixed", kind) ? write_bytes(encoder, type, value)
           : words_contain("array map", kind)   ? write_block(encoder, type, value)
           : words_equal(kind, "enum")          ? write_symbol(encoder, type, value)
                                                : write_record(encoder, type, value);
}
/* NOLINTEND(misc-no-recursion) */

bool avro_message_write(struct message_encoder *encoder, struct sample_value value)
{
    const struct message_type *root = &encoder->schema->root;
    return write_value(encoder, (struct avro_type){root->body, root->name}, value);
}
