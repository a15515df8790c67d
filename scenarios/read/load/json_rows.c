/* jansson validates each row; this file only walks the punctuation between rows and members. */
#include "scenarios/read/load/json_rows.h"

#include "scenarios/read/load/change_events.h"
#include "scenarios/read/text_file.h"

#include <inttypes.h>
#include <stdlib.h>

/* Integers are read as reals only so that those beyond 64 bits pass. */
#define ROW_FLAGS                                                                                  \
    (JSON_REJECT_DUPLICATES | JSON_DISABLE_EOF_CHECK | JSON_DECODE_INT_AS_REAL | JSON_ALLOW_NUL)
#define ROW_DEPTH_MAX 512u

struct cursor {
    struct reader *reader;
    struct bytes text; /* NUL-terminated */
    size_t at;
    uint32_t line;
    uint32_t column;
    uint8_t *room; /* for the text of the rows to come, which is no longer than the file's rest */
    struct json_rows *rows;
};

static void advance(struct cursor *cursor, size_t size)
{
    for (const size_t end = cursor->at + size; cursor->at < end; cursor->at++) {
        const uint8_t byte = cursor->text.data[cursor->at];
        cursor->line += byte == '\n' ? 1 : 0;
        cursor->column = byte == '\n' ? 1 : cursor->column + ((byte & 0xc0) != 0x80);
    }
}

/* Skip white space; returns the next byte, or 0 at the end. */
static uint8_t peek(struct cursor *cursor)
{
    while (json_is_blank(cursor->text.data[cursor->at])) {
        advance(cursor, 1);
    }
    return cursor->text.data[cursor->at];
}

static bool take(struct cursor *cursor, uint8_t byte)
{
    const bool found = peek(cursor) == byte;
    advance(cursor, found ? 1 : 0);
    return found;
}

static enum err unexpected(struct cursor *cursor, const char *allowed)
{
    const char *rest = (const char *)cursor->text.data + cursor->at;
    const size_t size = strcspn(rest, "\n");
    return reader_say(cursor->reader,
                      size == 0 ? ERR_TRUNCATED : ERR_INVALID,
                      "",
                      "line %" PRIu32 ", column %" PRIu32 ": unexpected %s%.*s; allowed: %s",
                      cursor->line,
                      cursor->column,
                      size == 0 ? "end of file" : "",
                      size > 40 ? 40 : (int)size,
                      rest,
                      allowed);
}

/* Parse the object at the cursor without moving on. */
static enum err parse_object(struct cursor *cursor, json_t **object, struct bytes *text)
{
    if (peek(cursor) != '{') {
        return unexpected(cursor, "one JSON object per row, as JSON Lines or in an array");
    }
    const uint8_t *start = cursor->text.data + cursor->at;
    json_error_t error;
    *object = json_loadb((const char *)start, cursor->text.size - cursor->at, ROW_FLAGS, &error);
    if (*object == NULL) {
        error.column += error.line == 1 ? (int)cursor->column - 1 : 0;
        error.line += (int)cursor->line - 1;
        return reader_syntax_error(cursor->reader, &error);
    }
    *text = (struct bytes){start, (size_t)error.position};
    return ERR_OK;
}

enum err json_rows_add(struct reader *reader, struct json_rows *rows, struct json_row row)
{
    if (rows->count == JSON_ROWS_MAX) {
        return reader_say(
            reader, ERR_INVALID, "", "too many records; allowed: up to %u", JSON_ROWS_MAX);
    }
    if ((rows->count & (rows->count - 1)) == 0) { /* full at every power of two */
        struct json_row *grown =
            realloc(rows->items, (2 * (size_t)rows->count + 1) * sizeof *grown);
        if (grown == NULL) {
            return reader_out_of_memory(reader);
        }
        rows->items = grown;
    }
    rows->items[rows->count++] = row;
    return ERR_OK;
}

static enum err read_row(struct cursor *cursor)
{
    json_t *object = NULL;
    struct bytes text = {0};
    const enum err err = parse_object(cursor, &object, &text);
    json_decref(object);
    if (err != ERR_OK) {
        return err;
    }
    const struct json_row row = {json_compact(text, cursor->room), cursor->line};
    cursor->room += row.text.size;
    advance(cursor, text.size);
    return json_rows_add(cursor->reader, cursor->rows, row);
}

/* The cursor is past the opening bracket. */
static enum err read_array(struct cursor *cursor)
{
    if (take(cursor, ']')) {
        return ERR_OK;
    }
    enum err err = read_row(cursor);
    while (err == ERR_OK && take(cursor, ',')) {
        err = read_row(cursor);
    }
    return err != ERR_OK || take(cursor, ']') ? err : unexpected(cursor, "',' or ']' after a row");
}

/* A dump of Debezium's topic has null after a delete. */
static bool take_tombstone(struct cursor *cursor)
{
    const struct json_rows *rows = cursor->rows;
    if (rows->count == 0 || strncmp((const char *)cursor->text.data + cursor->at, "null", 4) != 0 ||
        !change_events_fit(rows->items[rows->count - 1].text)) {
        return false;
    }
    advance(cursor, 4);
    return true;
}

static enum err read_sequence(struct cursor *cursor)
{
    enum err err = ERR_OK;
    while (err == ERR_OK && peek(cursor) != '\0') {
        err = take_tombstone(cursor) ? ERR_OK
              : take(cursor, '[')    ? read_array(cursor)
                                     : read_row(cursor);
        (void)take(cursor, ','); /* lines that were cut out of an array */
    }
    return err;
}

/* The name of the first member that could hold the rows, or NULL. */
static const char *array_member(json_t *object)
{
    const char *name = NULL;
    json_t *value = NULL;
    json_object_foreach(object, name, value)
    {
        if (json_is_object(json_array_get(value, 0)) ||
            (json_is_array(value) && json_object_size(object) == 1)) {
            return name;
        }
    }
    return NULL;
}

static bool is_named_json_lines(const char *name)
{
    const char *ending = strrchr(name, '.');
    return ending != NULL && (strcmp(ending, ".jsonl") == 0 || strcmp(ending, ".ndjson") == 0);
}

/* A file that is one object may be one row, or a wrapper such as {"countries": [...]}. */
static enum err read_objects(struct cursor *cursor)
{
    json_t *first = NULL;
    struct bytes text = {0};
    enum err err = parse_object(cursor, &first, &text);
    if (err != ERR_OK) {
        return err;
    }
    struct cursor after = *cursor;
    advance(&after, text.size);
    const bool is_json_line =
        after.line == cursor->line && is_named_json_lines(cursor->reader->name);
    if (json_is_string(json_object_get(first, "$schema"))) {
        (void)json_object_del(first, "$schema");
    }
    const char *member = array_member(first);
    if (peek(&after) != '\0' || is_json_line || member == NULL) {
        err = read_sequence(cursor);
    } else if (json_object_size(first) == 1) {
        while (!take(cursor, '[')) {
            const bool is_string = peek(cursor) == '"';
            advance(cursor, is_string ? span_string_end(cursor->text, cursor->at) - cursor->at : 1);
        }
        err = read_array(cursor);
    } else {
        err = reader_say(cursor->reader,
                         ERR_INVALID,
                         "",
                         "ambiguous: the file is one row, or its field \"%.60s\" holds the rows; "
                         "allowed: that array alone, or the one row inside [ ]",
                         member);
    }
    json_decref(first);
    return err;
}

enum err json_rows_split(struct reader *reader, struct text_file *text, struct json_rows *rows)
{
    *rows = (struct json_rows){0};
    if (json_blank_extensions(text) > ROW_DEPTH_MAX) {
        return reader_say(
            reader, ERR_INVALID, "", "nested too deep; allowed: %u levels", ROW_DEPTH_MAX);
    }
    uint8_t *kept = scenario_take(reader->memory, text->size);
    if (kept == NULL) {
        return reader_out_of_memory(reader);
    }
    struct cursor cursor = {.reader = reader,
                            .text = text_file_bytes(text),
                            .line = 1,
                            .column = 1,
                            .room = kept,
                            .rows = rows};
    const enum err err = peek(&cursor) == '{' ? read_objects(&cursor) : read_sequence(&cursor);
    return err != ERR_OK || rows->count > 0
               ? err
               : reader_say(reader, ERR_INVALID, "", "no record; allowed: 1 to %u", JSON_ROWS_MAX);
}
