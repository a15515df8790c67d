#include "models/wire/frames/bson.h"

#include "models/values/json_span.h"
#include "models/wire/values.h"
#include "sinks/base/base64.h"

#include <inttypes.h>
#include <math.h>
#include <stdlib.h>
#include <time.h>

#define DEPTH_MAX     200u /* MongoDB's limit */
#define EMPTY         "\5\0\0\0\0"
#define UUID_SIZE     16u
#define DOUBLE_DIGITS 17

struct bytes bson_document(struct bytes start)
{
    struct byte_reader reader;
    byte_reader_init(&reader, start);
    const uint32_t size = byte_reader_u32_le(&reader);
    return (struct bytes){start.data, size < sizeof(EMPTY) - 1 || size > start.size ? 0 : size};
}

void bson_elements(struct bytes document, bson_iter_t *place)
{
    bson_t view;
    if (document.size == 0 || !bson_init_static(&view, document.data, document.size)) {
        document = BYTES_LITERAL(EMPTY);
    }
    const bool is_open = bson_iter_init_from_data(place, document.data, document.size);
    CHECK(is_open);
}

struct bytes bson_content(const bson_iter_t *element)
{
    const bson_type_t type = bson_iter_type(element);
    const uint8_t *data = NULL;
    uint32_t size = 0;
    if (type == BSON_TYPE_DOCUMENT) {
        bson_iter_document(element, &size, &data);
    } else if (type == BSON_TYPE_ARRAY) {
        bson_iter_array(element, &size, &data);
    } else if (type == BSON_TYPE_BINARY) {
        bson_iter_binary(element, NULL, &size, &data);
    } else if (type == BSON_TYPE_UTF8) {
        data = (const uint8_t *)bson_iter_utf8(element, &size);
    } else if (type == BSON_TYPE_OID) {
        data = bson_iter_oid(element)->bytes;
        size = sizeof(bson_oid_t);
    }
    return (struct bytes){data, size};
}

static bool find(struct bytes document, const char *path, bson_iter_t *element)
{
    bson_iter_t place;
    bson_elements(document, &place);
    return bson_iter_find_descendant(&place, path, element);
}

bool bson_has(struct bytes document, const char *path)
{
    bson_iter_t element;
    return find(document, path, &element);
}

struct bytes bson_member(struct bytes document, const char *path)
{
    bson_iter_t element;
    return find(document, path, &element) ? bson_content(&element) : ((struct bytes){0});
}

int64_t bson_integer(struct bytes document, const char *path)
{
    bson_iter_t element;
    return find(document, path, &element) ? bson_iter_as_int64(&element) : 0;
}

struct bytes bson_keep(struct text_pool *pool, bson_t *document)
{
    struct bytes kept = {bson_get_data(document), document->len};
    kept.data = (const uint8_t *)text_copy(pool, kept);
    bson_destroy(document);
    return kept;
}

/* --- JSON -------------------------------------------------------------------------------------- */

static void add_quoted(struct buffer *json, struct bytes text)
{
    struct byte_writer writer = {0};
    span_quote(text, &writer);
    const size_t size = writer.size;
    byte_writer_init(&writer, buffer_extend(json, size), size);
    span_quote(text, &writer);
}

static const char *double_text(struct text_pool *pool, double value)
{
    if (!isfinite(value)) {
        return isnan(value) ? "\"NaN\"" : value > 0 ? "\"Infinity\"" : "\"-Infinity\"";
    }
    for (int digits = DOUBLE_DIGITS - 2;; digits++) {
        const char *text = text_format(pool, "%.*g", digits, value);
        const double back = strtod(text, NULL);
        if (digits == DOUBLE_DIGITS || (back <= value && back >= value)) {
            return text;
        }
    }
}

/* "NaN" and "Inf" are no numbers in JSON. */
static const char *decimal_text(struct text_pool *pool, const bson_decimal128_t *value)
{
    char text[BSON_DECIMAL128_STRING];
    bson_decimal128_to_string(value, text);
    return text_format(pool, strpbrk(text, "NI") == NULL ? "%s" : "\"%s\"", text);
}

static const char *date_text(struct text_pool *pool, int64_t millis)
{
    const int64_t fraction = (millis % 1000 + 1000) % 1000;
    const time_t seconds = (time_t)(millis / 1000 - (millis % 1000 < 0));
    struct tm parts = {0};
    (void)gmtime_r(&seconds, &parts);
    return text_format(pool,
                       "\"%04d-%02d-%02dT%02d:%02d:%02d.%03dZ\"",
                       parts.tm_year + 1900,
                       parts.tm_mon + 1,
                       parts.tm_mday,
                       parts.tm_hour,
                       parts.tm_min,
                       parts.tm_sec,
                       (int)fraction);
}

static const char *hex_text(struct text_pool *pool, struct bytes data)
{
    char *hex = text_memory(pool, 2 * data.size + 1, 1);
    bytes_to_hex(data, hex);
    return hex;
}

static const char *binary_text(struct text_pool *pool, const bson_value_t *value)
{
    const struct bytes data = {value->value.v_binary.data, value->value.v_binary.data_len};
    if (value->value.v_binary.subtype == BSON_SUBTYPE_UUID && data.size == UUID_SIZE) {
        const char *hex = hex_text(pool, data);
        return text_format(
            pool, "\"%.8s-%.4s-%.4s-%.4s-%s\"", hex, hex + 8, hex + 12, hex + 16, hex + 20);
    }
    return text_format(
        pool,
        "\"%s\"",
        text_copy(pool, base64_encode(data, text_memory(pool, base64_size(data.size) + 1, 1))));
}

/* In MongoDB's Extended JSON, which for most types is plain. */
static const char *extended_text(struct text_pool *pool, const bson_value_t *value)
{
    bson_t document = BSON_INITIALIZER;
    (void)BSON_APPEND_VALUE(&document, "v", value);
    char *json = bson_as_relaxed_extended_json(&document, NULL);
    const char *text =
        json == NULL ? "null" : text_copy(pool, span_member(span_parse(bytes_of_text(json)), "v"));
    bson_free(json);
    bson_destroy(&document);
    return text;
}

static const char *
scalar_text(struct text_pool *pool, bson_iter_t *element, struct bson_editor editor)
{
    bson_value_t value = *bson_iter_value(element);
    const bson_type_t type = value.value_type;
    if (editor.edit != NULL && (type == BSON_TYPE_DATE_TIME || type == BSON_TYPE_OID)) {
        editor.edit(editor.context, &value);
    }
    if (type == BSON_TYPE_DATE_TIME) {
        const char *text = date_text(pool, value.value.v_datetime);
        return editor.edit != NULL
                   ? text
                   : text_format(
                         pool, VALUES_ANY "[%s,%" PRId64 "]}", text, value.value.v_datetime);
    }
    if (type == BSON_TYPE_OID) {
        const struct bytes id = {value.value.v_oid.bytes, sizeof(value.value.v_oid)};
        return text_format(pool, "\"%s\"", hex_text(pool, id));
    }
    if (type == BSON_TYPE_INT32 || type == BSON_TYPE_INT64) {
        return text_format(pool, "%" PRId64, bson_iter_as_int64(element));
    }
    return type == BSON_TYPE_DOUBLE       ? double_text(pool, value.value.v_double)
           : type == BSON_TYPE_DECIMAL128 ? decimal_text(pool, &value.value.v_decimal128)
           : type == BSON_TYPE_BINARY     ? binary_text(pool, &value)
                                          : extended_text(pool, &value);
}

/* NOLINTNEXTLINE(misc-no-recursion): DEPTH_MAX bounds the depth */
static void add_elements(struct text_pool *pool,
                         struct buffer *json,
                         struct bytes document,
                         bool is_array,
                         struct bson_editor editor,
                         uint32_t depth)
{
    buffer_append(json, bytes_of_text(is_array ? "[" : "{"));
    bson_iter_t element;
    bson_elements(depth > DEPTH_MAX ? ((struct bytes){0}) : document, &element);
    for (const char *comma = ""; bson_iter_next(&element); comma = ",") {
        buffer_append(json, bytes_of_text(comma));
        if (!is_array) {
            add_quoted(json, bytes_of_text(bson_iter_key(&element)));
            buffer_append(json, BYTES_LITERAL(":"));
        }
        const bson_type_t type = bson_iter_type(&element);
        if (type == BSON_TYPE_DOCUMENT || type == BSON_TYPE_ARRAY) {
            add_elements(
                pool, json, bson_content(&element), type == BSON_TYPE_ARRAY, editor, depth + 1);
        } else if (type == BSON_TYPE_UTF8) {
            add_quoted(json, bson_content(&element));
        } else {
            buffer_append(json, bytes_of_text(scalar_text(pool, &element, editor)));
        }
    }
    buffer_append(json, bytes_of_text(is_array ? "]" : "}"));
}

struct bytes bson_plain_json(struct text_pool *pool, struct bytes document)
{
    return bson_edited_json(pool, document, (struct bson_editor){0});
}

struct bytes
bson_edited_json(struct text_pool *pool, struct bytes document, struct bson_editor editor)
{
    struct buffer json = {0};
    add_elements(pool, &json, document, false, editor, 0);
    return frame_keep(pool, &json);
}
