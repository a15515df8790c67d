#include "sim/worker/apis/body.h"

#include "models/values/json_span.h"
#include "models/wire/frames/protocol.h"
#include "models/wire/json_bytes.h"
#include "models/wire/rest/http_route.h"
#include "models/wire/rest/http_upload.h"
#include "sim/os/buffer.h"
#include "sim/os/words.h"

#include <jansson.h>

#include <inttypes.h>

#define NESTING_MAX 32u

const char *api_body_quote(struct text_pool *texts, struct bytes text)
{
    return json_to_text(texts, json_of_bytes(texts, text));
}

const char *
api_body_with(struct text_pool *texts, const char *object, const char *name, const char *value)
{
    CHECK(object[0] == '{');
    const bool is_empty = words_trim(bytes_of_text(object + 1)).data[0] == '}';
    return text_format(texts,
                       "{%s:%s%s%s",
                       api_body_quote(texts, bytes_of_text(name)),
                       value,
                       is_empty ? "" : ",",
                       object + 1);
}

struct bytes api_body_items(struct text_pool *texts, struct bytes object, const char *path_or_null)
{
    for (struct bytes rest = bytes_of_text(path_or_null == NULL ? "" : path_or_null);
         rest.size > 0;) {
        object = span_member(object, text_copy(texts, words_split(&rest, '.')));
    }
    return span_is(object, '[') ? object : (struct bytes){0};
}

/* A field that is repeated becomes a list. Takes over the value. */
static void add_field(json_t *object, const char *name, json_t *value, bool is_list)
{
    json_t *known = json_object_get(object, name);
    if (json_is_array(known)) {
        (void)json_array_append_new(known, value);
    } else if (known != NULL) {
        (void)json_object_set_new(object, name, json_pack("[Oo]", known, value));
    } else {
        (void)json_object_set_new(object, name, is_list ? json_pack("[o]", value) : value);
    }
}

static struct bytes decoded(struct text_pool *texts, struct bytes text)
{
    return http_parameter(
        texts, bytes_of_text(text_format(texts, "x=%s", text_copy(texts, text))), "x");
}

const char *api_body_of_form(struct text_pool *texts, struct bytes form)
{
    json_t *fields = json_object();
    while (form.size > 0) {
        struct bytes value = words_split(&form, '&');
        const char *name = words_printable(texts, decoded(texts, words_split(&value, '=')));
        add_field(fields, name, json_of_bytes(texts, decoded(texts, value)), false);
    }
    return json_to_text(texts, fields);
}

/* --- protobuf ---------------------------------------------------------------------------------- */

enum wire_type {
    WIRE_VARINT = 0,
    WIRE_FIXED64 = 1,
    WIRE_SIZED = 2,
    WIRE_FIXED32 = 5,
};

struct field {
    uint64_t number; /* 0: it is malformed */
    bool is_sized;
    uint64_t value;
    struct bytes content;
};

static struct field read_field(struct byte_reader *reader)
{
    const uint64_t tag = byte_reader_varint(reader);
    const uint64_t type = tag & 7;
    struct field field = {.number = tag >> 3, .is_sized = type == WIRE_SIZED};
    if (type == WIRE_VARINT || type == WIRE_SIZED) {
        field.value = byte_reader_varint(reader);
    } else if (type == WIRE_FIXED64 || type == WIRE_FIXED32) {
        field.value =
            type == WIRE_FIXED64 ? byte_reader_u64_le(reader) : byte_reader_u32_le(reader);
    } else {
        return (struct field){0};
    }
    field.content = byte_reader_bytes(reader, field.is_sized ? (size_t)field.value : 0);
    return reader->failed ? (struct field){0} : field;
}

/* The wire format does not tell a message from a string. A text without control characters is a string. */
static bool is_message(struct bytes content)
{
    bool has_control = false;
    for (size_t i = 0; i < content.size; i++) {
        has_control |= content.data[i] < ' ';
    }
    struct byte_reader reader;
    byte_reader_init(&reader, content);
    bool is = has_control || !bytes_is_utf8(content);
    while (is && byte_reader_left(&reader) > 0) {
        is = read_field(&reader).number != 0;
    }
    return is;
}

/* A nested message is always in a list, so that a batch of one has the shape of a larger batch. */
const char *api_body_of_protobuf(struct text_pool *texts, struct bytes message)
{
    struct level {
        json_t *object;
        struct byte_reader reader;
    } levels[NESTING_MAX] = {{.object = json_object()}};
    byte_reader_init(&levels[0].reader, message);
    for (uint32_t depth = 1; depth > 0;) {
        struct level *level = &levels[depth - 1];
        const struct field field = read_field(&level->reader);
        const char *name = text_format(texts, "%" PRIu64, field.number);
        if (field.number == 0) {
            depth--;
        } else if (!field.is_sized) {
            add_field(level->object, name, json_integer((json_int_t)field.value), false);
        } else if (depth < NESTING_MAX && is_message(field.content)) {
            levels[depth].object = json_object();
            byte_reader_init(&levels[depth].reader, field.content);
            add_field(level->object, name, levels[depth++].object, true);
        } else {
            add_field(level->object, name, json_of_bytes(texts, field.content), false);
        }
    }
    return json_to_text(texts, levels[0].object);
}

/* --- HTTP -------------------------------------------------------------------------------------- */

/* A list of the values if each line has one; else NULL. */
static const char *list_of_lines(struct text_pool *texts, struct bytes body)
{
    struct buffer list = {0};
    bool is_json = true;
    while (is_json && body.size > 0) {
        const struct bytes line = words_trim(words_split(&body, '\n'));
        if (line.size > 0) {
            is_json = span_parse(line).size > 0;
            buffer_append(&list, bytes_of_text(list.size == 0 ? "" : ","));
            buffer_append(&list, line);
        }
    }
    const char *items = text_copy(texts, frame_keep(texts, &list));
    return is_json ? text_format(texts, "[%s]", items) : NULL;
}

static bool names(struct bytes content_type, const char *word)
{
    return frame_find(content_type, word) < content_type.size;
}

/* A client draws a new boundary for each try, so that must not be in the row. NULL if the body is malformed. */
static const char *
fields_of_parts(struct text_pool *texts, struct bytes content_type, struct bytes body)
{
    struct multipart parts;
    if (!multipart_open(&parts, content_type, body)) {
        return NULL;
    }
    json_t *fields = json_object();
    struct bytes content = {0};
    for (const uint8_t *start = parts.rest.data; multipart_next(&parts, &content);
         start = parts.rest.data) {
        const struct bytes headers = {start, (size_t)(content.data - start)};
        struct bytes rest = frame_from(headers, frame_find(headers, " name=\""));
        const char *name = words_skip(&rest, " name=\"")
                               ? words_printable(texts, words_split(&rest, '"'))
                               : "parts";
        add_field(fields, name, json_of_bytes(texts, content), false);
    }
    const char *row = json_to_text(texts, fields);
    return parts.is_closed ? row : NULL;
}

/* JSON comes first, because urllib and curl label any body as a form. */
const char *api_body_of_http(struct text_pool *texts, struct bytes content_type, struct bytes body)
{
    const struct bytes json = span_parse(body);
    const bool has_lines = names(content_type, "ndjson") || names(content_type, "jsonl");
    if (body.size == 0 || (span_is(json, '{') && !has_lines)) {
        return body.size == 0 ? "{}" : text_copy(texts, json);
    }
    if (names(content_type, "protobuf") && is_message(body)) {
        return api_body_of_protobuf(texts, body);
    }
    const char *fields = fields_of_parts(texts, content_type, body);
    if (fields != NULL) {
        return fields;
    }
    const char *value =
        json.size > 0 && !has_lines ? text_copy(texts, json) : list_of_lines(texts, body);
    if (value == NULL && names(content_type, "x-www-form-urlencoded") &&
        memchr(body.data, '=', body.size) != NULL) {
        return api_body_of_form(texts, body);
    }
    return api_body_with(texts, "{}", "body", value != NULL ? value : api_body_quote(texts, body));
}
