/* JSON (RFC 8259) as spans of its text. A JSON library would turn numbers into doubles, and a
 * BIGNUMERIC has 77 digits. Unless it says otherwise, a function takes a span of valid JSON. */
#ifndef MODELS_VALUES_JSON_SPAN_H
#define MODELS_VALUES_JSON_SPAN_H

#include "sinks/base/bytes.h"

#define SPAN_DEPTH_MAX 500u /* BigQuery's limit for a JSON value */

/* The one value that a text holds, without the space around it; empty if it is not JSON. */
struct bytes span_parse(struct bytes text);

/* Whether a value is an object ('{'), an array ('['), a string ('"') or null ('n'). */
static inline bool span_is(struct bytes value, char first)
{
    return value.size > 0 && value.data[0] == (uint8_t)first;
}

/* Take the next item or member. rest starts as the whole array or object. False at its end. */
bool span_next_item(struct bytes *rest, struct bytes *item);
bool span_next_member(struct bytes *rest, struct bytes *key, struct bytes *value);

/* The value of a key; empty if it is missing or this is no object. */
struct bytes span_member(struct bytes object, const char *key);
struct bytes span_member_named(struct bytes object, struct bytes key);

/* The index after the string or value that starts at an index. These two are fast, and take any text:
 * the result is text.size if the string or value never closes. */
size_t span_string_end(struct bytes text, size_t quote);
size_t span_value_end(struct bytes text, size_t at);

/* The text of a string between its quotes, escapes included; empty for other values. */
struct bytes span_raw(struct bytes value);

/* Write the characters of a string, which are fewer bytes than its span. */
void span_unescape(struct bytes string, struct byte_writer *writer);

/* Write a UTF-8 text as a JSON string. */
void span_quote(struct bytes text, struct byte_writer *writer);

#endif
