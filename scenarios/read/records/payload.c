/* Unwraps a payload one layer at a time, and finds the rows in JSON. */
#include "scenarios/read/records/payload.h"

#include "models/values/json_span.h"
#include "models/wire/decompress.h"
#include "models/wire/served.h"
#include "scenarios/read/records/containers.h"
#include "sim/os/words.h"
#include "sinks/base/base64.h"

#define DEPTH_MAX 8u /* of wrappers and envelopes together */
#define REGISTRY_PREFIX_SIZE                                                                       \
    5u /* a zero and the id of a schema, as Confluent's serializers write */
#define ZLIB_CHECK       31u
#define RECORD_SEPARATOR "\x1e" /* RFC 7464 */

struct unwrapping {
    struct text_pool *pool;
    const struct payload_hints *hints;
    size_t expanded; /* by decompression, in all */
};

static bool starts_with(struct bytes data, const char *prefix)
{
    return words_skip(&data, prefix);
}

/* NULL unless it is a format that is known and not read. */
static const char *foreign_format(struct bytes data)
{
    static const char *const formats[][2] = {
        {"BZh", "bzip2 data"},
        {"\xfd"
         "7zXZ",
         "xz data"},
        {"\x04\x22\x4d\x18", "LZ4 data"},
        {"\x82SNAPPY", "Snappy data"},
        {"PK\x03\x04", "a ZIP archive"},
        {"ORC", "an ORC file"},
        {"\xc3\x01", "an Avro record without its schema"},
    };
    for (size_t i = 0; i < ARRAY_COUNT(formats); i++) {
        if (starts_with(data, formats[i][0])) {
            return formats[i][1];
        }
    }
    return NULL;
}

/* The size of the object or array at the start; 0 if its brackets do not close. */
static size_t bracketed_size(struct bytes text)
{
    size_t depth = 0;
    bool is_in_string = false;
    for (size_t at = 0; at < text.size; at++) {
        const uint8_t byte = text.data[at];
        if (is_in_string) {
            at += byte == '\\';
            is_in_string = byte != '"';
        } else if (byte == '{' || byte == '[') {
            depth++;
        } else if ((byte == '}' || byte == ']') && --depth == 0) {
            return at + 1;
        } else {
            is_in_string = byte == '"';
        }
    }
    return 0;
}

static bool has_key(const struct unwrapping *unwrapping, struct bytes object)
{
    struct text_pool scratch = {0};
    const bool has = !stored_field_is_absent(
        service_json_field(&scratch, object, unwrapping->hints->key_or_null));
    text_pool_fini(&scratch);
    return has;
}

static struct bytes string_content(struct text_pool *pool, struct bytes string)
{
    return values_text(pool, (struct stored_field){.data = string});
}

/* NOLINTBEGIN(misc-no-recursion): at most DEPTH_MAX deep */

static struct payload unwrap(struct unwrapping *unwrapping, struct bytes data, uint32_t depth);
static bool open_envelope(struct unwrapping *unwrapping,
                          struct bytes json,
                          uint32_t depth,
                          struct buffer *rows);

/* Add the rows in a value inside an envelope. False if none has the key; nothing is added then. */
static bool
find_rows(struct unwrapping *unwrapping, struct bytes json, uint32_t depth, struct buffer *rows)
{
    const size_t before = rows->size;
    bool is_found = false;
    if (depth > DEPTH_MAX) {
        return false;
    }
    if (span_is(json, '{') && has_key(unwrapping, json)) {
        *BUFFER_ADD(rows, struct bytes) = json;
        return true;
    }
    if (span_is(json, '{')) {
        return open_envelope(unwrapping, json, depth, rows);
    }
    if (span_is(json, '"')) {
        const struct payload inner =
            unwrap(unwrapping, string_content(unwrapping->pool, json), depth + 1);
        for (uint32_t i = 0; !inner.is_guess && i < inner.rows.count; i++) {
            is_found |= has_key(unwrapping, inner.rows.items[i]);
            *BUFFER_ADD(rows, struct bytes) = inner.rows.items[i];
        }
    }
    const bool is_array = span_is(json, '[');
    for (struct bytes item = {0}; is_array && span_next_item(&json, &item);) {
        if (find_rows(unwrapping, item, depth + 1, rows)) {
            is_found = true;
        } else if (span_is(item, '{')) {
            *BUFFER_ADD(rows, struct bytes) = item; /* a row that has lost its key */
        }
    }
    rows->size = is_found ? rows->size : before;
    return is_found;
}

/* The rows of all its arrays, or else of the largest member that has any. A change event also has
 * the former state of a row, which counts only if there is no other. */
static bool
open_envelope(struct unwrapping *unwrapping, struct bytes json, uint32_t depth, struct buffer *rows)
{
    struct buffer best = {0};
    size_t best_rank = 0;
    bool has_array = false;
    for (struct bytes name = {0}, value = {0}; span_next_member(&json, &name, &value);) {
        const bool is_former = words_contain("\"before\" \"old\"", name);
        const size_t rank = is_former ? 1 : value.size;
        struct buffer found = {0};
        if (span_is(value, '[') && !is_former) {
            has_array |= find_rows(unwrapping, value, depth + 1, rows);
        } else if (rank > best_rank && find_rows(unwrapping, value, depth + 1, &found)) {
            best.size = 0;
            buffer_append(&best, buffer_bytes(&found));
            best_rank = rank;
        }
        buffer_fini(&found);
    }
    if (!has_array && best_rank > 0) {
        buffer_append(rows, buffer_bytes(&best));
    }
    buffer_fini(&best);
    return has_array || best_rank > 0;
}

static bool has_empty_array(struct bytes object)
{
    bool has = false;
    for (struct bytes name = {0}, value = {0}; span_next_member(&object, &name, &value);) {
        has |= span_is(value, '[') && !span_next_item(&value, &name);
    }
    return has;
}

/* An object in which no row is found is a row itself, or an empty batch. False: it is no object. */
static bool
add_item(struct unwrapping *unwrapping, struct bytes json, uint32_t depth, struct buffer *rows)
{
    const bool opens = unwrapping->hints->opens_envelopes;
    if (opens && find_rows(unwrapping, json, depth, rows)) {
        return true;
    }
    if (span_is(json, '{') && !(opens && has_empty_array(json))) {
        *BUFFER_ADD(rows, struct bytes) = json;
    }
    return span_is(json, '{');
}

static bool
add_document(struct unwrapping *unwrapping, struct bytes json, uint32_t depth, struct buffer *rows)
{
    if (!span_is(json, '[')) {
        return add_item(unwrapping, json, depth, rows);
    }
    bool has_items = false;
    bool has_rows = false;
    for (struct bytes item = {0}; span_next_item(&json, &item); has_items = true) {
        if (add_item(unwrapping, item, depth, rows)) {
            has_rows = true;
        } else {
            *BUFFER_ADD(rows, struct bytes) = item;
        }
    }
    return has_rows || !has_items;
}

/* Objects and arrays one after another, with or without newlines. */
static struct payload read_json(struct unwrapping *unwrapping, struct bytes text, uint32_t depth)
{
    struct buffer rows = {0};
    while (text.size > 0) {
        const bool is_bracketed = span_is(text, '{') || span_is(text, '[');
        const size_t size = is_bracketed ? bracketed_size(text) : 0;
        const struct bytes json = span_parse((struct bytes){text.data, size});
        if (json.size == 0 || !add_document(unwrapping, json, depth, &rows)) {
            buffer_fini(&rows);
            return size == 0 && (starts_with(text, "{\"") || starts_with(text, "[{\""))
                       ? containers_fail(PAYLOAD_DAMAGED, "JSON that is cut off")
                       : containers_fail(PAYLOAD_UNREADABLE,
                                         "a payload that is not a sequence of JSON objects");
        }
        text = words_trim((struct bytes){text.data + size, text.size - size});
        (void)words_skip(&text, RECORD_SEPARATOR);
    }
    return containers_finish(unwrapping->pool, &rows);
}

/* `damaged_or_null` is what to call a failure; NULL if the format was only a guess. */
static struct payload decompress(struct unwrapping *unwrapping,
                                 enum codec codec,
                                 struct bytes data,
                                 uint32_t depth,
                                 const char *damaged_or_null)
{
    struct buffer plain = {0};
    const enum err err =
        decompress_append(codec, data, PAYLOAD_SIZE_MAX - unwrapping->expanded, &plain);
    const struct bytes kept = {(const uint8_t *)text_copy(unwrapping->pool, buffer_bytes(&plain)),
                               plain.size};
    buffer_fini(&plain);
    unwrapping->expanded = err == ERR_LIMIT ? PAYLOAD_SIZE_MAX : unwrapping->expanded + kept.size;
    if (err == ERR_OK) {
        return unwrap(unwrapping, kept, depth + 1);
    }
    return err == ERR_LIMIT || damaged_or_null == NULL
               ? containers_too_large("a payload that expands to more than 128 MiB")
               : containers_fail(PAYLOAD_DAMAGED, damaged_or_null);
}

/* Wrappers without a signature: only rows inside them prove that they are there. */
static struct payload
guess_wrapper(struct unwrapping *unwrapping, struct bytes data, uint32_t depth)
{
    const struct bytes text = words_trim(data);
    struct payload payload = {.kind = PAYLOAD_UNREADABLE};
    struct bytes inner = {0};
    if (data.size > 2 && data.data[0] == 'x' && ('x' * 256u + data.data[1]) % ZLIB_CHECK == 0) {
        payload = decompress(unwrapping, CODEC_ZLIB, data, depth, NULL);
    }
    if (payload.kind == PAYLOAD_ROWS) {
        return payload;
    }
    if (data.size > REGISTRY_PREFIX_SIZE && data.data[0] == 0 &&
        data.data[REGISTRY_PREFIX_SIZE] == '{') {
        inner = (struct bytes){data.data + REGISTRY_PREFIX_SIZE, data.size - REGISTRY_PREFIX_SIZE};
    } else if (span_is(span_parse(text), '"')) {
        inner = string_content(unwrapping->pool, text);
    } else if (!base64_decode(text, text_memory(unwrapping->pool, text.size, 1), &inner)) {
        return payload;
    }
    payload = unwrap(unwrapping, inner, depth + 1);
    const bool is_proven =
        payload.rows.count > 0 && (!payload.is_guess || unwrapping->hints->column_count > 1);
    return is_proven ? payload : (struct payload){.kind = PAYLOAD_UNREADABLE};
}

/* A record of Avro or Parquet may be an envelope too, as with a Kafka record's key, value and offset. */
static struct payload
open_records(struct unwrapping *unwrapping, struct payload records, uint32_t depth)
{
    if (records.kind != PAYLOAD_ROWS || !unwrapping->hints->opens_envelopes) {
        return records;
    }
    struct buffer rows = {0};
    for (uint32_t i = 0; i < records.rows.count; i++) {
        if (!find_rows(unwrapping, records.rows.items[i], depth, &rows)) {
            *BUFFER_ADD(&rows, struct bytes) = records.rows.items[i];
        }
    }
    return containers_finish(unwrapping->pool, &rows);
}

/* Such a cell may be another row, or its frame in a binary format. */
static bool may_hide_row(struct bytes cell)
{
    bool may = false;
    for (size_t i = 0; i < cell.size && !may; i++) {
        may = cell.data[i] == '{' || (cell.data[i] < ' ' && cell.data[i] != '\t');
    }
    return may;
}

/* The largest cell that is a JSON object, as it stands or in base64; empty if there is none. */
static struct bytes object_among_cells(struct text_pool *pool, struct bytes line)
{
    struct bytes best = {0};
    bool has_plain = false; /* a second could be another row */
    while (line.size > 0) {
        struct bytes cell = {line.data, span_is(line, '{') ? bracketed_size(line) : 0};
        if (span_is(line, '{') && (cell.size == 0 || has_plain)) {
            return (struct bytes){0};
        }
        has_plain |= cell.size > 0;
        line = (struct bytes){line.data + cell.size, line.size - cell.size};
        const struct bytes text = words_split(&line, ',');
        if ((cell.size > 0 && text.size > 0) || may_hide_row(text)) {
            return (struct bytes){0};
        }
        if (cell.size > 0 || (starts_with(text, "e") &&
                              base64_decode(text, text_memory(pool, text.size, 1), &cell))) {
            cell = span_parse(cell);
            best = span_is(cell, '{') && cell.size > best.size ? cell : best;
        }
    }
    return best;
}

/* A record without a value leaves its cell empty. */
static bool is_line_without_value(struct bytes line)
{
    return line.size > 0 && !may_hide_row(line) &&
           (line.data[0] == ',' || line.data[line.size - 1] == ',' ||
            words_find(line, BYTES_LITERAL(",,"), 0) < line.size);
}

/* Lines with the parts of a Kafka record between commas, without quotes. At least one has a row. */
static struct payload
read_record_lines(struct unwrapping *unwrapping, struct bytes text, uint32_t depth)
{
    struct buffer rows = {0};
    bool is_readable = true;
    while (is_readable && text.size > 0) {
        const struct bytes line = words_trim(words_split(&text, '\n'));
        const struct bytes json = object_among_cells(unwrapping->pool, line);
        is_readable = json.size > 0 ? find_rows(unwrapping, json, depth + 1, &rows)
                                    : is_line_without_value(line);
    }
    if (!is_readable || rows.size == 0) {
        buffer_fini(&rows);
        return (struct payload){.kind = PAYLOAD_UNREADABLE};
    }
    return containers_finish(unwrapping->pool, &rows);
}

static struct payload unwrap(struct unwrapping *unwrapping, struct bytes data, uint32_t depth)
{
    if (depth > DEPTH_MAX) {
        return containers_fail(PAYLOAD_UNREADABLE, "a payload with more than 8 layers");
    }
    if (decompress_is_gzip(data)) {
        return decompress(
            unwrapping, CODEC_GZIP, data, depth, "gzip data that is cut off or malformed");
    }
    if (starts_with(data, "\x28\xb5\x2f\xfd")) {
        return decompress(unwrapping,
                          CODEC_ZSTANDARD,
                          data,
                          depth,
                          "Zstandard data that is cut off or malformed");
    }
    if (starts_with(data, "Obj\x01")) {
        return open_records(unwrapping, containers_read_avro(unwrapping->pool, data), depth);
    }
    if (words_equal(data, "PAR1") || starts_with(data, "PAR1\x15")) { /* a Thrift struct follows */
        return open_records(unwrapping, containers_read_parquet(unwrapping->pool, data), depth);
    }
    (void)words_skip(&data, "\xef\xbb\xbf");
    struct bytes text = words_trim(data);
    (void)words_skip(&text, RECORD_SEPARATOR);
    if (text.size == 0 || span_is(text, '{') || span_is(text, '[')) {
        const struct payload json = read_json(unwrapping, text, depth);
        const struct payload lines =
            json.kind == PAYLOAD_UNREADABLE && unwrapping->hints->opens_envelopes
                ? read_record_lines(unwrapping, text, depth)
                : json;
        return lines.kind == PAYLOAD_ROWS ? lines : json;
    }
    struct payload payload = guess_wrapper(unwrapping, data, depth);
    if (payload.kind != PAYLOAD_ROWS && unwrapping->hints->opens_envelopes) {
        payload = read_record_lines(unwrapping, text, depth);
    }
    if (payload.kind != PAYLOAD_ROWS) {
        payload = containers_read_csv(unwrapping->pool, data, unwrapping->hints);
    }
    const char *format = foreign_format(data);
    return payload.kind == PAYLOAD_ROWS || format == NULL
               ? payload
               : containers_fail(PAYLOAD_UNREADABLE, format);
}

/* NOLINTEND(misc-no-recursion) */

struct payload
payload_read(struct text_pool *pool, struct bytes data, const struct payload_hints *hints)
{
    CHECK(hints->key_or_null != NULL || !hints->opens_envelopes);
    struct unwrapping unwrapping = {.pool = pool, .hints = hints};
    return unwrap(&unwrapping, data, 0);
}
