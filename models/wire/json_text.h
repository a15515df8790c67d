/* Finds places in JSON text without parsing it, so that no number is rounded. */
#ifndef MODELS_WIRE_JSON_TEXT_H
#define MODELS_WIRE_JSON_TEXT_H

#include "sinks/base/bytes.h"

#include <jansson.h>

/* The index after the string that opens at quote; text.size if it never closes. */
size_t json_string_end(struct bytes text, size_t quote);

/* The index after the value that starts at `at`, which need not be valid; text.size if it never closes. */
size_t json_value_end(struct bytes text, size_t at);

/* Copy valid JSON without its white space to room, which holds text.size bytes. */
struct bytes json_compact(struct bytes text, uint8_t *room);

/* The text of a row's field, or empty. "a.b" is the field of that name, or else b inside a. */
struct bytes json_row_field(struct bytes row, const char *path);

static inline struct bytes json_string_bytes(json_t *json)
{
    return (struct bytes){(const uint8_t *)json_string_value(json), json_string_length(json)};
}

#endif
