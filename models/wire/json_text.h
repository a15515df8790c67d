/* Rows as compact JSON text, in which no number is rounded. */
#ifndef MODELS_WIRE_JSON_TEXT_H
#define MODELS_WIRE_JSON_TEXT_H

#include "models/values/json_span.h"

#include <jansson.h>

/* Copy valid JSON without its white space to room, which holds text.size bytes. */
struct bytes json_compact(struct bytes text, uint8_t *room);

/* The text of a row's field, or empty. "a.b" is the field of that name, or else b inside a. */
struct bytes json_row_field(struct bytes row, const char *path);

static inline struct bytes json_string_bytes(json_t *json)
{
    return (struct bytes){(const uint8_t *)json_string_value(json), json_string_length(json)};
}

#endif
