/* Checks and converts scalar values. Doubles are only converted here, never computed with, and the
 * C library's conversions are exact, so results are the same on every processor. */
#include "models/bigquery/values/cell.h"

#include "models/values/json_span.h"
#include "models/values/scan.h"
#include "models/values/times.h"
#include "sinks/base/base64.h"
#include "sinks/base/digest.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#define SIGN_BIT          (UINT64_C(1) << 63)
#define INFINITY_BITS     UINT64_C(0x7ff0000000000000)
#define NAN_BITS          UINT64_C(0x7ff8000000000000)
#define TEXT_SIZE         64u
#define FLOAT_TEXT_SIZE   1100u /* the exact expansion of any double */
#define NUMERIC_DIGITS    38u
#define NUMERIC_SAFE_SIZE 15u /* bytes that cannot hold more digits */

#define TYPE(name, alias) [BIGQUERY_FIELD_##name] = {#name, alias, "not a valid " #name}
static const struct {
    const char *name;
    const char *alias_or_null;
    const char *refusal;
} types[BIGQUERY_FIELD_TYPE_END] = {
    TYPE(STRING, NULL),
    TYPE(BYTES, NULL),
    TYPE(INTEGER, "INT64"),
    TYPE(BOOLEAN, "BOOL"),
    TYPE(TIMESTAMP, NULL),
    TYPE(DATE, NULL),
    TYPE(DATETIME, NULL),
    TYPE(JSON, NULL),
    TYPE(FLOAT, "FLOAT64"),
    TYPE(NUMERIC, "DECIMAL"),
    TYPE(BIGNUMERIC, "BIGDECIMAL"),
    TYPE(TIME, NULL),
    TYPE(GEOGRAPHY, NULL),
    TYPE(INTERVAL, NULL),
    TYPE(RANGE, NULL),
    TYPE(RECORD, "STRUCT"),
};

/* Whether a text is one of some words, in any case. */
static bool is_one_of(struct bytes text, const char *words)
{
    struct bytes rest = bytes_of_text(words);
    bool found = false;
    while (!found && rest.size > 0) {
        found = bigquery_names_equal(text, bytes_next_word(&rest));
    }
    return found;
}

uint32_t cell_type_named(struct bytes name)
{
    for (uint32_t type = 1; type < BIGQUERY_FIELD_TYPE_END; type++) {
        const char *alias = types[type].alias_or_null;
        if (is_one_of(name, types[type].name) || (alias != NULL && is_one_of(name, alias))) {
            return type;
        }
    }
    return BIGQUERY_FIELD_TYPE_NONE;
}

uint32_t cell_scale(uint32_t type)
{
    return type == BIGQUERY_FIELD_NUMERIC ? 9 : type == BIGQUERY_FIELD_BIGNUMERIC ? 38 : 0;
}

bool cell_refuse(const struct cell *cell)
{
    return field_error_set(cell->error, types[cell->column->type].refusal);
}

/* --- numbers ----------------------------------------------------------------------------------- */

bool cell_put_integer(const struct cell *cell, int64_t value)
{
    if (!bigquery_in_range(cell->column->type, value)) {
        return cell_refuse(cell);
    }
    row_write_field(cell->writer,
                    &(struct row_field){cell->number, ROW_VARINT, (uint64_t)value, {0}});
    return true;
}

static uint64_t bits_of(double value)
{
    uint64_t bits = 0;
    memcpy(&bits, &value, sizeof(bits));
    return bits;
}

/* With as few digits from 15 on as read back to the same double. */
static const char *double_text(uint64_t bits, char text[TEXT_SIZE])
{
    if ((bits & ~SIGN_BIT) >= INFINITY_BITS) {
        return bits == INFINITY_BITS                ? "Infinity"
               : bits == (SIGN_BIT | INFINITY_BITS) ? "-Infinity"
                                                    : "NaN";
    }
    double value = 0;
    memcpy(&value, &bits, sizeof(value));
    for (int digits = 15; digits <= 17; digits++) {
        (void)snprintf(text, TEXT_SIZE, "%.*g", digits, value);
        if (bits_of(strtod(text, NULL)) == bits) {
            break;
        }
    }
    return text;
}

static bool put_decimal_text(const struct cell *cell, struct bytes text)
{
    struct decimal value;
    return decimal_parse(text, cell_scale(cell->column->type), &value)
               ? cell_put_decimal(cell, value)
               : cell_refuse(cell);
}

bool cell_put_double(const struct cell *cell, uint64_t bits)
{
    if (cell->column->type != BIGQUERY_FIELD_FLOAT) {
        char text[TEXT_SIZE];
        return put_decimal_text(cell, bytes_of_text(double_text(bits, text)));
    }
    const uint64_t stored = (bits & ~SIGN_BIT) > INFINITY_BITS ? NAN_BITS : bits;
    row_write_field(cell->writer, &(struct row_field){cell->number, ROW_FIXED64, stored, {0}});
    return true;
}

bool cell_put_float(const struct cell *cell, uint32_t bits)
{
    float value = 0;
    memcpy(&value, &bits, sizeof(value));
    return cell_put_double(cell, bits_of((double)value));
}

bool cell_put_decimal(const struct cell *cell, struct decimal value)
{
    const struct bigquery_table_field_schema *column = cell->column;
    if (column->precision > 0) {
        decimal_rescale(&value, (uint32_t)column->scale);
        if (decimal_digit_count(value) > column->precision) {
            return field_error_set(cell->error, "more digits than the column's precision");
        }
    }
    uint8_t room[DECIMAL_SIZE];
    decimal_rescale(&value, cell_scale(column->type));
    const struct bytes bytes = decimal_to_bytes(value, room);
    if (value.overflowed || bytes.size == DECIMAL_SIZE ||
        (column->type == BIGQUERY_FIELD_NUMERIC && bytes.size > NUMERIC_SAFE_SIZE &&
         decimal_digit_count(value) > NUMERIC_DIGITS)) {
        return cell_refuse(cell);
    }
    row_write_bytes(cell->writer, cell->number, bytes);
    return true;
}

/* --- texts ------------------------------------------------------------------------------------- */

static bool put_double_text(const struct cell *cell, struct bytes text)
{
    char copy[FLOAT_TEXT_SIZE];
    char *end = NULL;
    if (text.size == 0 || text.size >= sizeof(copy)) {
        return cell_refuse(cell);
    }
    memcpy(copy, text.data, text.size);
    copy[text.size] = '\0';
    const uint64_t bits = bits_of(strtod(copy, &end));
    return end == copy + text.size ? cell_put_double(cell, bits) : cell_refuse(cell);
}

static bool put_interval_text(const struct cell *cell, struct bytes text)
{
    struct sql_interval interval;
    if (!times_parse_interval(text, &interval)) {
        return cell_refuse(cell);
    }
    const size_t start = row_begin_message(cell->writer, cell->number);
    times_print_interval(interval, cell->writer);
    row_end_message(cell->writer, start);
    return true;
}

static bool parse_integer(uint32_t type, struct bytes text, int64_t *value)
{
    if (type == BIGQUERY_FIELD_INTEGER) {
        return decimal_parse_i64(text, 0, value);
    }
    if (type == BIGQUERY_FIELD_BOOLEAN) {
        *value = is_one_of(text, "true t yes y 1");
        return *value == 1 || is_one_of(text, "false f no n 0");
    }
    /* A number is a TIMESTAMP in seconds. */
    return times_parse(type, text, value) ||
           (type == BIGQUERY_FIELD_TIMESTAMP && decimal_parse_i64(text, 6, value));
}

/* Only the format is recognised, WKT or GeoJSON. The geometry is not checked. */
static bool is_geography(struct bytes text)
{
    size_t size = 0;
    scan_spaces(&text);
    while (size < text.size && text.data[size] != ' ' && text.data[size] != '(') {
        size++;
    }
    return is_one_of((struct bytes){text.data, size},
                     "POINT LINESTRING POLYGON MULTIPOINT MULTILINESTRING MULTIPOLYGON "
                     "GEOMETRYCOLLECTION FULLGLOBE") ||
           span_member(span_parse(text), "type").size > 0;
}

static bool put_verbatim(const struct cell *cell, struct bytes text)
{
    const uint32_t type = cell->column->type;
    const uint64_t length_max = (uint64_t)cell->column->max_length;
    if ((type != BIGQUERY_FIELD_BYTES && !bytes_is_utf8(text)) ||
        (type == BIGQUERY_FIELD_JSON && span_parse(text).size == 0) ||
        (type == BIGQUERY_FIELD_GEOGRAPHY && !is_geography(text)) ||
        type == BIGQUERY_FIELD_RECORD || type == BIGQUERY_FIELD_RANGE) {
        return cell_refuse(cell);
    }
    if (length_max > 0 &&
        (type == BIGQUERY_FIELD_BYTES ? text.size : bigquery_character_count(text)) > length_max) {
        return field_error_set(cell->error, "longer than the column's maximum length");
    }
    row_write_bytes(cell->writer, cell->number, text);
    return true;
}

bool cell_put_text(const struct cell *cell, struct bytes text)
{
    const uint32_t type = cell->column->type;
    if (bigquery_wire_of(type) == ROW_VARINT) {
        int64_t value = 0;
        return parse_integer(type, text, &value) ? cell_put_integer(cell, value)
                                                 : cell_refuse(cell);
    }
    if (type == BIGQUERY_FIELD_FLOAT) {
        return put_double_text(cell, text);
    }
    if (cell_scale(type) > 0) {
        return put_decimal_text(cell, text);
    }
    return type == BIGQUERY_FIELD_INTERVAL ? put_interval_text(cell, text)
                                           : put_verbatim(cell, text);
}

/* --- defaults and records ---------------------------------------------------------------------- */

static bool put_current(const struct cell *cell, int64_t now)
{
    const uint32_t type = cell->column->type;
    if (type == BIGQUERY_FIELD_DATE || type == BIGQUERY_FIELD_TIME) {
        return cell_put_integer(
            cell, type == BIGQUERY_FIELD_DATE ? now / BIGQUERY_DAY : now % BIGQUERY_DAY);
    }
    return (type == BIGQUERY_FIELD_TIMESTAMP || type == BIGQUERY_FIELD_DATETIME) &&
           cell_put_integer(cell, now);
}

bool cell_put_default(const struct cell *cell, int64_t now)
{
    const uint32_t type = cell->column->type;
    struct bytes rest = cell->column->default_value_expression;
    if (rest.size == 0 || cell->column->mode == BIGQUERY_FIELD_REPEATED) {
        return false;
    }
    if (scan_text(&rest, "CURRENT_") || scan_text(&rest, "current_")) {
        return put_current(cell, now);
    }
    if (is_one_of(rest, "GENERATE_UUID()")) {
        char text[TEXT_SIZE];
        (void)snprintf(text,
                       sizeof(text),
                       "00000000-0000-4000-8000-%012" PRIx64,
                       digest_mix((uint64_t)now) >> 16);
        return cell_put_text(cell, bytes_of_text(text));
    }
    (void)scan_text(&rest, type == BIGQUERY_FIELD_BYTES ? "b" : types[type].name); /* DATE '...' */
    scan_spaces(&rest);
    const uint8_t quote = scan_any(&rest, "'\"");
    if (quote == 0) {
        return type != BIGQUERY_FIELD_STRING && type != BIGQUERY_FIELD_BYTES &&
               cell_put_text(cell, rest);
    }
    return rest.size > 0 && rest.data[rest.size - 1] == quote &&
           cell_put_text(cell, scan_bytes(&rest, rest.size - 1));
}

bool cell_end_record(const struct cell *cell, size_t start)
{
    struct byte_writer *writer = cell->writer;
    if (cell->column->type == BIGQUERY_FIELD_RANGE && !writer->overflowed) {
        const struct bytes range = {writer->data + start, writer->size - start};
        const struct row_field from = row_find_field(range, 1);
        const struct row_field to = row_find_field(range, 2);
        if (from.number != 0 && to.number != 0 && (int64_t)from.integer >= (int64_t)to.integer) {
            return field_error_set(cell->error, "the start of a range must be before its end");
        }
    }
    row_end_message(writer, start);
    return true;
}

/* --- printing ---------------------------------------------------------------------------------- */

static void print_base64(struct bytes rest, struct byte_writer *writer)
{
    enum {
        CHUNK = 48
    }; /* a multiple of 3, so that only the last one is padded */
    while (rest.size > 0) {
        uint8_t text[2 * CHUNK];
        const struct bytes chunk = scan_bytes(&rest, rest.size < CHUNK ? rest.size : CHUNK);
        byte_writer_bytes(writer, base64_encode(chunk, text));
    }
}

void cell_print(uint32_t type, const struct row_field *field, struct byte_writer *writer)
{
    char text[TEXT_SIZE];
    if (field->wire == ROW_SIZED && type != BIGQUERY_FIELD_BYTES && cell_scale(type) == 0) {
        span_quote(field->bytes, writer);
        return;
    }
    byte_writer_u8(writer, '"');
    if (type == BIGQUERY_FIELD_BYTES) {
        print_base64(field->bytes, writer);
    } else if (cell_scale(type) > 0) {
        decimal_print(decimal_of_bytes(field->bytes, false, cell_scale(type)), writer);
    } else if (type == BIGQUERY_FIELD_FLOAT) {
        byte_writer_text(writer, double_text(field->integer, text));
    } else if (type == BIGQUERY_FIELD_BOOLEAN) {
        byte_writer_text(writer, field->integer != 0 ? "true" : "false");
    } else if (type == BIGQUERY_FIELD_INTEGER || type == BIGQUERY_FIELD_TIMESTAMP) {
        (void)snprintf(text, sizeof(text), "%" PRId64, (int64_t)field->integer);
        byte_writer_text(writer, text);
    } else {
        times_print(type, (int64_t)field->integer, writer);
    }
    byte_writer_u8(writer, '"');
}
