/* The type of the expected value decides how the stored one is read. JSON stays text, because a
 * parser would round large numbers. */
#include "models/wire/values.h"

#include "models/values/decimal.h"
#include "models/values/json_span.h"
#include "models/values/scan.h"
#include "models/values/times.h"
#include "sim/os/words.h"
#include "sinks/base/base64.h"
#include "sinks/base/digest.h"
#include "sinks/port/bigquery.h"

#include <errno.h>
#include <stdlib.h>

#define EXACT_SCALE  38u /* of a BIGNUMERIC */
#define MICRO_DIGITS 6u

/* A string's content, or the text of any other value. */
static struct bytes text_of(struct text_pool *scratch, struct bytes json)
{
    if (!span_is(json, '"')) {
        return json;
    }
    struct byte_writer writer;
    byte_writer_init(&writer, text_memory(scratch, json.size, 1), json.size);
    span_unescape(json, &writer);
    return byte_writer_view(&writer);
}

static bool is_null(struct bytes json)
{
    return json.size == 0 || span_is(json, 'n');
}

/* The list of VALUES_ANY; empty for any other value. */
static struct bytes forms_of(struct bytes json)
{
    return words_skip(&json, VALUES_ANY) && span_is(json, '[')
               ? span_parse((struct bytes){json.data, json.size - 1})
               : ((struct bytes){0});
}

static bool parse_double(struct text_pool *scratch, struct bytes text, uint64_t *bits)
{
    const char *start = text_copy(scratch, text);
    char *end = NULL;
    errno = 0;
    const double number = strtod(start, &end);
    memcpy(bits, &number, sizeof(*bits));
    return errno == 0 && text.size > 0 && end == start + text.size;
}

static bool parse_exactly(struct bytes text, struct decimal *number)
{
    return decimal_parse(text, EXACT_SCALE, number) && !number->rounded;
}

static bool numbers_match(struct text_pool *scratch, struct bytes expected, struct bytes stored)
{
    struct decimal wanted;
    struct decimal found;
    if (parse_exactly(expected, &wanted)) {
        uint8_t room[2][DECIMAL_SIZE];
        return parse_exactly(stored, &found) &&
               bytes_equal(decimal_to_bytes(wanted, room[0]), decimal_to_bytes(found, room[1]));
    }
    /* Only a floating-point column can hold it. */
    uint64_t bits[2];
    return parse_double(scratch, expected, &bits[0]) && parse_double(scratch, stored, &bits[1]) &&
           bits[0] == bits[1];
}

/* Cut out the digits of a fraction that are finer than microseconds; Spanner has nanoseconds. */
static struct bytes cut_fine_digits(struct text_pool *scratch, struct bytes *time)
{
    struct bytes zone = *time;
    const size_t kept = words_split(&zone, '.').size + 1 + MICRO_DIGITS;
    struct bytes digits = scan_digits(&zone);
    if (digits.size <= MICRO_DIGITS) {
        return (struct bytes){0};
    }
    uint8_t *copy = (uint8_t *)text_copy(scratch, *time);
    memcpy(copy + kept, zone.data, zone.size);
    *time = (struct bytes){copy, kept + zone.size};
    (void)scan_bytes(&digits, MICRO_DIGITS);
    while (digits.size > 0 && digits.data[digits.size - 1] == '0') {
        digits.size--;
    }
    return digits;
}

/* BigQuery keeps a TIMESTAMP as microseconds. */
static bool times_match(struct text_pool *scratch, struct bytes expected, struct bytes stored)
{
    int64_t wanted = 0;
    int64_t found = 0;
    if (!bytes_equal(cut_fine_digits(scratch, &expected), cut_fine_digits(scratch, &stored))) {
        return false;
    }
    if (times_parse(BIGQUERY_FIELD_TIME, expected, &wanted)) {
        return times_parse(BIGQUERY_FIELD_TIME, stored, &found) && wanted == found;
    }
    return times_parse(BIGQUERY_FIELD_TIMESTAMP, expected, &wanted) &&
           (times_parse(BIGQUERY_FIELD_TIMESTAMP, stored, &found) ||
            decimal_parse_i64(stored, 0, &found)) &&
           wanted == found;
}

/* With its sign extended. */
static uint64_t big_endian(struct bytes cell)
{
    uint64_t number = cell.data[0] > INT8_MAX ? UINT64_MAX : 0;
    for (size_t i = 0; i < cell.size; i++) {
        number = number << 8 | cell.data[i];
    }
    return number;
}

/* Flink's connectors write days and the milliseconds of a day in four bytes, and those since 1970 in eight. */
static bool binary_time_matches(struct bytes text, struct bytes cell)
{
    int64_t wanted = 0;
    if (cell.size != sizeof(int32_t) && cell.size != sizeof(int64_t)) {
        return false;
    }
    const bool is_short = cell.size == sizeof(int32_t);
    if (is_short && times_parse(BIGQUERY_FIELD_DATE, text, &wanted)) {
        return (uint64_t)wanted == big_endian(cell);
    }
    return times_parse(is_short ? BIGQUERY_FIELD_TIME : BIGQUERY_FIELD_TIMESTAMP, text, &wanted) &&
           wanted % 1000 == 0 && (uint64_t)(wanted / 1000) == big_endian(cell);
}

/* Four bytes of scale, and then the unscaled value. */
static bool binary_decimal_matches(struct bytes expected, struct bytes cell)
{
    if (cell.size <= sizeof(int32_t) || cell.size > DECIMAL_SIZE) {
        return false;
    }
    const uint64_t scale = big_endian((struct bytes){cell.data, sizeof(int32_t)});
    const struct bytes digits = {cell.data + sizeof(int32_t), cell.size - sizeof(int32_t)};
    struct decimal wanted;
    if (scale > EXACT_SCALE || !decimal_parse(expected, (uint32_t)scale, &wanted) ||
        wanted.rounded) {
        return false;
    }
    uint8_t room[DECIMAL_SIZE];
    const struct bytes reversed = decimal_to_bytes(wanted, room);
    bool is_equal = reversed.size == digits.size;
    for (size_t i = 0; is_equal && i < digits.size; i++) {
        is_equal = digits.data[i] == reversed.data[digits.size - 1 - i];
    }
    return is_equal;
}

/* A whole number must not match the float that it rounds to. */
static bool
binary_float_matches(struct text_pool *scratch, struct bytes expected, struct bytes cell)
{
    char *end = NULL;
    const float number = strtof(text_copy(scratch, expected), &end);
    uint32_t bits = 0;
    memcpy(&bits, &number, sizeof(bits));
    return cell.size == sizeof(bits) && *end == '\0' && bits != 0 &&
           memchr(expected.data, '.', expected.size) != NULL && bits == (uint32_t)big_endian(cell);
}

/* Values as HBase's Bytes class writes them. */
static bool binary_matches(struct text_pool *scratch, struct bytes expected, struct bytes cell)
{
    if (span_is(expected, '"')) {
        uint8_t *room = text_memory(scratch, base64_size(cell.size), 1);
        const struct bytes text = text_of(scratch, expected);
        return bytes_equal(text, base64_encode(cell, room)) || binary_time_matches(text, cell);
    }
    if (span_is(expected, 't')) {
        return cell.size == 1 && (cell.data[0] == 1 || cell.data[0] == UINT8_MAX);
    }
    if (span_is(expected, 'f')) {
        return cell.size == 1 && cell.data[0] == 0;
    }
    if (binary_decimal_matches(expected, cell) || binary_float_matches(scratch, expected, cell)) {
        return true;
    }
    /* Digits are text: "1" is not 49. */
    struct bytes rest = cell;
    const bool is_small = cell.size <= sizeof(int16_t) && scan_digits(&rest).size < cell.size;
    if (!is_small && cell.size != sizeof(int32_t) && cell.size != sizeof(int64_t)) {
        return false;
    }
    const uint64_t found = big_endian(cell);
    int64_t integer = 0;
    const bool is_integer = decimal_parse_i64(expected, 0, &integer);
    const bool would_round =
        is_integer && (integer > INT64_C(1) << 53 || integer < -(INT64_C(1) << 53));
    uint64_t bits = 0;
    return (is_integer && (uint64_t)integer == found) ||
           (!would_round && parse_double(scratch, expected, &bits) && bits == found);
}

static struct bytes member_of(struct text_pool *scratch, struct bytes object, struct bytes key)
{
    const struct bytes name = text_of(scratch, key);
    struct text_pool names = {0};
    struct bytes value = {0};
    bool is_found = false;
    while (!is_found && span_next_member(&object, &key, &value)) {
        is_found = bytes_equal(text_of(&names, key), name);
    }
    text_pool_fini(&names);
    return is_found ? value : (struct bytes){0};
}

/* NOLINTBEGIN(misc-no-recursion): both values nest at most SPAN_DEPTH_MAX deep */

static bool json_matches(struct text_pool *scratch, struct bytes expected, struct bytes stored);

static bool objects_match(struct text_pool *scratch, struct bytes expected, struct bytes stored)
{
    struct bytes key = {0};
    struct bytes value = {0};
    bool is_equal = span_is(stored, '{');
    for (struct bytes rest = expected; is_equal && span_next_member(&rest, &key, &value);) {
        is_equal = json_matches(scratch, value, member_of(scratch, stored, key));
    }
    while (is_equal && span_next_member(&stored, &key, &value)) {
        is_equal = member_of(scratch, expected, key).size > 0 ||
                   json_matches(scratch, (struct bytes){0}, value);
    }
    return is_equal;
}

static bool arrays_match(struct text_pool *scratch, struct bytes expected, struct bytes stored)
{
    struct bytes wanted = {0};
    struct bytes found = {0};
    bool is_equal = span_is(stored, '[');
    while (is_equal && span_next_item(&expected, &wanted)) {
        is_equal = span_next_item(&stored, &found) && json_matches(scratch, wanted, found);
    }
    return is_equal && !span_next_item(&stored, &found);
}

/* BigQuery has no maps. Connectors write a list of records with a key and a value. */
static bool entries_match(struct text_pool *scratch, struct bytes expected, struct bytes stored)
{
    struct bytes key = {0};
    struct bytes value = {0};
    struct bytes uncounted = stored;
    struct bytes entry = {0};
    while (span_next_member(&expected, &key, &value)) {
        bool is_found = false;
        for (struct bytes rest = stored; !is_found && span_next_item(&rest, &entry);) {
            is_found = span_is(entry, '{') &&
                       json_matches(scratch, key, span_member(entry, "key")) &&
                       json_matches(scratch, value, span_member(entry, "value"));
        }
        if (!is_found || !span_next_item(&uncounted, &entry)) {
            return false;
        }
    }
    return !span_next_item(&uncounted, &entry);
}

static bool text_matches(struct text_pool *scratch, struct bytes expected, struct bytes stored)
{
    if (span_is(expected, '{')) {
        const struct bytes json = span_parse(stored);
        return span_is(json, '[') ? entries_match(scratch, expected, json)
                                  : objects_match(scratch, expected, json);
    }
    if (span_is(expected, '[')) {
        return arrays_match(scratch, expected, span_parse(stored));
    }
    if (span_is(expected, 't') || span_is(expected, 'f')) {
        return words_contain(span_is(expected, 't') ? "true True TRUE" : "false False FALSE",
                             stored);
    }
    const struct bytes wanted = text_of(scratch, expected);
    return bytes_equal(wanted, stored) ||
           (span_is(expected, '"') ? times_match(scratch, wanted, stored)
                                   : numbers_match(scratch, wanted, stored));
}

static bool any_matches(struct text_pool *scratch, struct bytes expected, struct bytes forms)
{
    struct bytes time = text_of(scratch, expected);
    if (span_is(expected, '"')) {
        (void)cut_fine_digits(scratch, &time); /* the readers keep microseconds */
    }
    bool is_equal = false;
    for (struct bytes form = {0}; !is_equal && span_next_item(&forms, &form);) {
        if (!span_is(expected, '"')) {
            is_equal = json_matches(scratch, expected, form);
        } else if (span_is(form, '"')) {
            is_equal = json_matches(scratch, expected, form) ||
                       times_match(scratch, time, text_of(scratch, form));
        } else {
            is_equal = numbers_match(scratch, text_of(scratch, expected), form);
        }
    }
    return is_equal;
}

static bool json_matches(struct text_pool *scratch, struct bytes expected, struct bytes stored)
{
    if (forms_of(stored).size > 0 && forms_of(expected).size == 0) {
        return any_matches(scratch, expected, forms_of(stored));
    }
    if (is_null(expected)) {
        return is_null(stored);
    }
    if (stored.size == 0) { /* BigQuery and protobuf leave out an empty list or map */
        return words_equal(expected, "[]") || words_equal(expected, "{}");
    }
    return !is_null(stored) && text_matches(scratch, expected, text_of(scratch, stored));
}

/* NOLINTEND(misc-no-recursion) */

static bool is_too_deep(struct bytes json)
{
    return json.size > 0 && span_parse(json).size == 0;
}

bool values_match(struct text_pool *scratch, struct bytes expected, struct stored_field stored)
{
    if (is_too_deep(expected) || (!stored.is_raw && is_too_deep(stored.data))) {
        return bytes_equal(expected, stored.data);
    }
    if (stored.is_numeric && span_is(expected, '"') &&
        numbers_match(scratch, text_of(scratch, expected), values_text(scratch, stored))) {
        return true;
    }
    if (!stored.is_raw) {
        return json_matches(scratch, expected, stored.data);
    }
    if (is_null(expected)) {
        return stored.data.size == 0;
    }
    return text_matches(scratch, expected, stored.data) ||
           binary_matches(scratch, expected, stored.data);
}

struct bytes values_text(struct text_pool *scratch, struct stored_field field)
{
    if (field.is_raw) {
        return field.data;
    }
    struct bytes forms = forms_of(field.data);
    if (forms.size > 0) {
        (void)span_next_item(&forms, &field.data);
    }
    return is_null(field.data) ? ((struct bytes){0}) : text_of(scratch, field.data);
}

static uint64_t fingerprint_of_integer(int64_t integer)
{
    const double number = (double)integer;
    uint64_t bits = 0;
    memcpy(&bits, &number, sizeof(bits));
    return bits;
}

/* Numbers and times count by their nearest double, and all arrays and objects alike. */
static uint64_t fingerprint_of_text(struct text_pool *scratch, struct bytes text)
{
    uint64_t bits = 0;
    int64_t micros = 0;
    struct bytes time = text;
    if (parse_double(scratch, text, &bits)) {
        return bits << 1 == 0 ? 0 : bits;
    }
    (void)cut_fine_digits(scratch, &time);
    if (times_parse(BIGQUERY_FIELD_TIME, time, &micros) ||
        times_parse(BIGQUERY_FIELD_TIMESTAMP, time, &micros)) {
        return fingerprint_of_integer(micros);
    }
    return span_is(text, '{') || span_is(text, '[') ? 1 : digest_bytes(text);
}

/* NOLINTNEXTLINE(misc-no-recursion): at most SPAN_DEPTH_MAX deep */
uint64_t values_digest(struct text_pool *scratch, struct bytes json)
{
    uint64_t digest = 0;
    struct bytes name = {0};
    struct bytes value = {0};
    int64_t integer = 0;
    if (is_too_deep(json)) {
        digest = digest_bytes(json);
    } else if (span_is(json, '{')) {
        while (span_next_member(&json, &name, &value)) {
            const uint64_t member = values_digest(scratch, value);
            digest += member == 0 ? 0 : digest_mix(digest_fold(digest_bytes(name), member));
        }
    } else if (span_is(json, '[')) {
        while (span_next_item(&json, &value)) {
            digest = digest_fold(digest + 1, values_digest(scratch, value));
        }
    } else if (!is_null(json) && !words_equal(json, "\"\"")) {
        value = text_of(scratch, json);
        const bool is_long =
            decimal_parse_i64(value, 0, &integer) && integer / (INT64_C(1) << 53) != 0;
        digest = digest_mix(is_long || span_is(value, '{') || span_is(value, '[')
                                ? digest_bytes(value)
                                : fingerprint_of_text(scratch, value)) |
                 1;
    }
    return digest;
}

struct fingerprints values_fingerprints(struct text_pool *scratch, struct bytes text, bool is_raw)
{
    struct fingerprints result = {{fingerprint_of_text(scratch, text)}, 1};
    int64_t micros = 0;
    if (decimal_parse_i64(text, 0, &micros) && micros != 0 && micros % 1000 == 0) {
        result.items[result.count++] = fingerprint_of_integer(micros / 1000);
    }
    if (!is_raw) {
        return result;
    }
    uint8_t *room = text_memory(scratch, base64_size(text.size), 1);
    result.items[result.count++] = fingerprint_of_text(scratch, base64_encode(text, room));
    if (text.size == 1) {
        result.items[result.count++] =
            digest_bytes(bytes_of_text(text.data[0] == 0 ? "false" : "true"));
    }
    if (text.size == sizeof(int32_t) || text.size == sizeof(int64_t)) {
        result.items[result.count++] = fingerprint_of_integer((int64_t)big_endian(text));
        result.items[result.count++] = big_endian(text);
    }
    return result;
}
