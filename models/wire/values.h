/* Whether a stored field has an expected value, in any encoding that loses nothing. The rules are
 * listed in docs/records.md. */
#ifndef MODELS_WIRE_VALUES_H
#define MODELS_WIRE_VALUES_H

#include "sim/os/text.h"

/* A typed value of Avro or Parquet stands for several JSON values, as a timestamp does for a text and for
 * its milliseconds. It is written as this prefix, the list of them and "}". The first is its text. A number
 * among them also matches a string with that number. */
#define VALUES_ANY "{\"@any\":"

/* Zeroed, the field is absent. */
struct stored_field {
    struct bytes data; /* JSON, unless is_raw */
    bool is_raw;       /* a cell or an attribute, which may be empty */
    bool is_numeric;   /* its column holds numbers, so an expected string is read as one */
};

static inline bool stored_field_is_absent(struct stored_field field)
{
    return !field.is_raw && field.data.size == 0;
}

/* `expected` is JSON, or empty for a field that the record lacks. */
bool values_match(struct text_pool *scratch, struct bytes expected, struct stored_field stored);

/* The content of a string or of a raw field, or the JSON of another value. Empty for null. */
struct bytes values_text(struct text_pool *scratch, struct stored_field field);

/* Equal for expected values that may be stored alike. 0 for those that may be stored as nothing. */
uint64_t values_digest(struct text_pool *scratch, struct bytes json);

/* Values that match have a fingerprint in common. The first is that of the text itself; a raw field has
 * one more for each binary encoding that it may be, and microseconds have that of their milliseconds. */
struct fingerprints {
    uint64_t items[5];
    uint32_t count;
};
struct fingerprints values_fingerprints(struct text_pool *scratch, struct bytes text, bool is_raw);

#endif
