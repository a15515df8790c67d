/* Parses JSON settings files as people write them: with comments, trailing commas, "$schema", and
 * whole numbers spelled 500.0 or 1e3. Comments and commas are overwritten with spaces before
 * jansson sees the text, so its line numbers stay correct. */
#include "scenarios/read/load/scenario_reader.h"
#include "scenarios/read/text_file.h"

#include <stdio.h>
#include <string.h>

/* Bounds the recursion of the parser and of everything that walks its result. */
#define JSON_DEPTH_MAX 16
/* From 2^53 on a double no longer identifies one integer. */
#define EXACT_INTEGER_END 9007199254740992.0

/* Blank the comment that starts here, if any. One that never ends is left for the parser to report. */
static void blank_comment(char *start)
{
    const char *end = start;
    if (start[1] == '/') {
        end = start + strcspn(start, "\n");
    } else if (start[1] == '*') {
        const char *close = strstr(start + 2, "*/");
        end = close == NULL ? start : close + 2;
    }
    for (char *at = start; at < end; at++) {
        *at = *at == '\n' ? '\n' : ' ';
    }
}

size_t json_blank_extensions(struct text_file *text)
{
    size_t depth = 0;
    size_t deepest = 0;
    uint8_t previous = '[';
    uint8_t *comma = NULL; /* the last token, if it is a comma that follows a value */
    for (size_t i = 0; i < text->size && previous != '/'; i++) {
        if (text->data[i] == '/') {
            blank_comment((char *)&text->data[i]);
        }
        const uint8_t byte = text->data[i];
        if (json_is_blank(byte)) {
            continue;
        }
        if (byte == '"') {
            i = span_string_end(text_file_bytes(text), i) - 1;
        } else if (byte == '{' || byte == '[') {
            depth++;
            deepest = depth > deepest ? depth : deepest;
        } else if ((byte == '}' || byte == ']') && depth > 0) {
            depth--;
            if (comma != NULL) {
                *comma = ' ';
            }
        }
        comma = byte == ',' && strchr("[{,:", previous) == NULL ? &text->data[i] : NULL;
        previous = byte;
    }
    return deepest;
}

/* A new integer equal to a real such as 500.0, or NULL. */
static json_t *as_integer(json_t *json)
{
    const double real = json_real_value(json);
    if (!json_is_real(json) || real <= -EXACT_INTEGER_END || real >= EXACT_INTEGER_END) {
        return NULL;
    }
    const json_int_t whole = (json_int_t)real;
    return (double)whole < real || (double)whole > real ? NULL : json_integer(whole);
}

void json_make_integers(json_t *json) /* NOLINT(misc-no-recursion): callers limit the depth */
{
    for (size_t i = 0; i < json_array_size(json); i++) {
        json_t *integer = as_integer(json_array_get(json, i));
        if (integer != NULL) {
            (void)json_array_set_new(json, i, integer);
        }
        json_make_integers(json_array_get(json, i));
    }
    for (void *at = json_object_iter(json); at != NULL; at = json_object_iter_next(json, at)) {
        json_t *integer = as_integer(json_object_iter_value(at));
        if (integer != NULL) {
            (void)json_object_iter_set_new(json, at, integer);
        }
        json_make_integers(json_object_iter_value(at));
    }
}

enum err reader_syntax_error(struct reader *reader, const json_error_t *error)
{
    const bool is_cut = json_error_code(error) == json_error_premature_end_of_input;
    return reader_say(reader,
                      is_cut ? ERR_TRUNCATED : ERR_INVALID,
                      "",
                      "line %d, column %d: %s; allowed: JSON (RFC 8259), each key once",
                      error->line,
                      error->column,
                      error->text);
}

static enum err parse(struct reader *reader, struct text_file *text, json_t **root)
{
    const unsigned depth_max = reader->depth_max > 0 ? reader->depth_max : JSON_DEPTH_MAX;
    if (json_blank_extensions(text) > depth_max) {
        return reader_say(
            reader, ERR_INVALID, "", "nested too deep; allowed: %u levels", depth_max);
    }
    json_error_t error;
    *root = json_loadb((const char *)text->data, text->size, JSON_REJECT_DUPLICATES, &error);
    if (*root == NULL) {
        return reader_syntax_error(reader, &error);
    }
    json_make_integers(*root);
    (void)json_object_del(*root, "$schema");
    return ERR_OK;
}

static enum err
parse_decoded(struct reader *reader, enum err decoding, struct text_file *text, json_t **root)
{
    *root = NULL;
    const enum err err = decoding == ERR_OK ? parse(reader, text, root)
                                            : reader_say(reader, decoding, "", "%s", text->problem);
    text_file_fini(text);
    return err;
}

enum err reader_parse(struct reader *reader, struct bytes json, json_t **root)
{
    struct text_file text;
    return parse_decoded(reader, text_file_decode(json, &text), &text, root);
}

enum err reader_parse_file(struct reader *reader, const char *path, size_t size_max, json_t **root)
{
    struct text_file text;
    return parse_decoded(reader, text_file_read(path, size_max, &text), &text, root);
}
