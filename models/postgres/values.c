/* Text input, casts and comparisons. */
#include "models/postgres/values.h"

#include "models/postgres/numbers.h"
#include "models/values/decimal.h"
#include "models/values/json_span.h"
#include "models/values/scan.h"
#include "models/values/times.h"
#include "sinks/base/format.h"
#include "sinks/port/bigquery_columns.h"

#include <inttypes.h>

#define MESSAGE_MAX 600u
#define UUID_DIGITS 32u
#define INSTANT_MAX 40u

const struct pg_type_facts pg_types[PG_TYPE_COUNT] = {
#define PG_TYPE(constant, ...) {__VA_ARGS__},
#include "models/postgres/types.def"
#undef PG_TYPE
};

void pg_fail(struct pg_work *work, const char *sqlstate, const char *format, ...)
{
    if (pg_ok(work)) {
        struct byte_writer writer;
        byte_writer_init(&writer, scratch_take(&work->scratch, MESSAGE_MAX), MESSAGE_MAX);
        va_list arguments;
        va_start(arguments, format);
        format_append_list(&writer, format, arguments);
        va_end(arguments);
        work->sqlstate_or_null = sqlstate;
        work->message = bytes_of_text((const char *)writer.data);
    }
}

bool pg_is_among(struct bytes text, const char *list)
{
    while (*list != '\0') {
        size_t at = 0;
        while (at < text.size && list[at] != '\0' && list[at] != '|' &&
               pg_lower(text.data[at]) == (uint8_t)list[at]) {
            at++;
        }
        if (at == text.size && (list[at] == '\0' || list[at] == '|')) {
            return true;
        }
        const char *bar = strchr(list, '|');
        list = bar == NULL ? "" : bar + 1;
    }
    return false;
}

static struct pg_value invalid(struct pg_work *work, enum pg_type type, struct bytes text)
{
    pg_fail(work,
            "22P02",
            "invalid input syntax for type %s: \"%.*s\"",
            pg_types[type].name,
            FORMAT_BYTES(text));
    return (struct pg_value){0};
}

struct pg_value pg_integer(struct pg_work *work, int64_t number)
{
    return pg_value_of(scratch_format(&work->scratch, "%" PRId64, number));
}

static struct pg_value input_integer(struct pg_work *work, enum pg_type type, struct bytes text)
{
    struct bytes rest = text;
    (void)scan_sign(&rest);
    if (scan_digits(&rest).size == 0 || rest.size > 0) {
        return invalid(work, type, text);
    }
    const int64_t max = type == PG_INT2 ? INT16_MAX : type == PG_INT4 ? INT32_MAX : INT64_MAX;
    int64_t number = 0;
    if (!decimal_parse_i64(text, 0, &number) || number > max || number < -max - 1) {
        pg_fail(work, "22003", "%s out of range", pg_types[type].name);
    }
    return pg_integer(work, number);
}

static struct pg_value input_float(struct pg_work *work, enum pg_type type, struct pg_number number)
{
    enum {
        SAFE_EXPONENT = 30
    };
    const bool is_double = type == PG_FLOAT8;
    const int64_t digits = is_double ? PG_DOUBLE_DIGITS : PG_FLOAT_DIGITS;
    if ((int64_t)number.digits.size <= digits && number.point > -SAFE_EXPONENT &&
        number.point < SAFE_EXPONENT) {
        return pg_value_of(pg_number_float_text(&work->scratch, number, digits));
    }
    const uint64_t bits = pg_number_nearest_float(number, is_double);
    if (bits == 0 || bits == pg_float_infinity(is_double)) {
        pg_fail(work, "22003", "value out of range for type %s", pg_types[type].name);
    }
    return pg_value_of(
        pg_number_text_of_float(&work->scratch, bits, is_double, number.is_negative));
}

static struct pg_value input_number(struct pg_work *work, struct pg_declared to, struct bytes text)
{
    struct pg_number number;
    if (pg_is_among(text, "nan")) {
        return pg_value_of(BYTES_LITERAL("NaN"));
    }
    if (pg_is_among(text, "inf|infinity|+inf|+infinity|-inf|-infinity") && !to.has_length) {
        return pg_value_of(bytes_of_text(text.data[0] == '-' ? "-Infinity" : "Infinity"));
    }
    if (!pg_number_parse(&work->scratch, text, &number)) {
        return invalid(work, to.type, text);
    }
    if (to.type != PG_NUMERIC) {
        return input_float(work, to.type, number);
    }
    if (to.has_length) {
        number = pg_number_round(&work->scratch, number, to.scale);
        if (number.digits.size > 0 && number.point > (int64_t)to.length - (int64_t)to.scale) {
            pg_fail(work, "22003", "numeric field overflow");
        }
    }
    return pg_value_of(pg_number_text(&work->scratch, number));
}

/* Trailing spaces beyond the length are dropped. */
static struct pg_value input_text(struct pg_work *work, struct pg_declared to, struct bytes text)
{
    size_t size = 0;
    for (uint32_t count = 0; to.has_length && size < text.size; size++) {
        if ((text.data[size] & 0xc0) != 0x80 && count++ == to.length) {
            break;
        }
    }
    for (size_t i = size; to.has_length && i < text.size; i++) {
        if (text.data[i] != ' ') {
            pg_fail(
                work, "22001", "value too long for type character varying(%" PRIu32 ")", to.length);
        }
    }
    return pg_value_of((struct bytes){text.data, to.has_length ? size : text.size});
}

struct pg_value pg_instant(struct pg_work *work, enum pg_type type, int64_t micros)
{
    enum {
        DATE_SIZE = 10,
        SECONDS_SIZE = 19
    };
    if (micros < BIGQUERY_MICROS_MIN || micros > BIGQUERY_MICROS_MAX) {
        pg_fail(work, PG_NOT_MODELLED, "a date outside the years 1 to 9999");
        return (struct pg_value){0};
    }
    struct byte_writer writer;
    byte_writer_init(&writer, scratch_take(&work->scratch, INSTANT_MAX), INSTANT_MAX);
    times_print(BIGQUERY_FIELD_DATETIME, micros, &writer);
    writer.data[DATE_SIZE] = ' ';
    while (writer.size > SECONDS_SIZE && writer.data[writer.size - 1] == '0') {
        writer.size--;
    }
    writer.size = type == PG_DATE ? DATE_SIZE : writer.size;
    byte_writer_text(&writer, type == PG_TIMESTAMPTZ ? "+00" : "");
    return pg_value_of(byte_writer_view(&writer));
}

int64_t pg_micros_of(struct pg_value instant)
{
    int64_t micros = 0;
    const bool is_valid = times_parse(BIGQUERY_FIELD_TIMESTAMP, instant.text, &micros);
    CHECK(is_valid);
    return micros;
}

/* Types without a time zone ignore one. pgjdbc sends a date as "2026-01-31 +00". */
static struct pg_value input_instant(struct pg_work *work, struct pg_declared to, struct bytes text)
{
    enum {
        DATE_SIZE = 10,
        FRACTION_DIGITS = 6
    };
    struct bytes local = text;
    for (size_t i = DATE_SIZE; to.type != PG_TIMESTAMPTZ && i < local.size; i++) {
        if (text.data[i] == '+' || text.data[i] == '-' || text.data[i] == 'Z') {
            local.size = text.data[i - 1] == ' ' ? i - 1 : i;
        }
    }
    int64_t micros = 0;
    if (!times_parse(BIGQUERY_FIELD_TIMESTAMP, local, &micros)) {
        pg_fail(work,
                "22007",
                "invalid input syntax for type %s: \"%.*s\"",
                pg_types[to.type].name,
                FORMAT_BYTES(text));
        return (struct pg_value){0};
    }
    int64_t unit = 1;
    for (uint32_t i = to.length; to.has_length && i < FRACTION_DIGITS; i++) {
        unit *= 10;
    }
    micros += unit / 2;
    return pg_instant(work, to.type, micros - (micros - BIGQUERY_MICROS_MIN) % unit);
}

static bool is_hex(uint8_t c)
{
    return (c >= '0' && c <= '9') || (pg_lower(c) >= 'a' && pg_lower(c) <= 'f');
}

static struct pg_value input_uuid(struct pg_work *work, struct bytes text)
{
    struct byte_writer writer;
    byte_writer_init(&writer, scratch_take(&work->scratch, UUID_DIGITS + 4), UUID_DIGITS + 4);
    struct bytes rest = text;
    for (uint32_t i = 0; i < UUID_DIGITS; i++) {
        if (i > 0 && i % 4 == 0) {
            (void)scan_text(&rest, "-");
            byte_writer_text(&writer, i >= 8 && i <= 20 ? "-" : "");
        }
        if (rest.size == 0 || !is_hex(rest.data[0])) {
            return invalid(work, PG_UUID, text);
        }
        byte_writer_u8(&writer, pg_lower(scan_bytes(&rest, 1).data[0]));
    }
    return rest.size > 0 ? invalid(work, PG_UUID, text) : pg_value_of(byte_writer_view(&writer));
}

static struct pg_value input_bytea(struct pg_work *work, struct bytes text)
{
    struct bytes digits = text;
    if (!scan_text(&digits, "\\x")) {
        if (text.size > 0 && memchr(text.data, '\\', text.size) != NULL) {
            pg_fail(work, PG_NOT_MODELLED, "the escape format of bytea");
        }
        return pg_from_binary(work, PG_BYTEA, text);
    }
    uint8_t *lower = scratch_take(&work->scratch, text.size);
    for (size_t i = 0; i < text.size; i++) {
        if (i >= 2 && (!is_hex(text.data[i]) || text.size % 2 != 0)) {
            pg_fail(work, "22023", "invalid hexadecimal data");
            return (struct pg_value){0};
        }
        lower[i] = pg_lower(text.data[i]);
    }
    return pg_value_of((struct bytes){lower, text.size});
}

static struct bytes without_spaces(struct bytes text)
{
    scan_spaces(&text);
    while (text.size > 0 && text.data[text.size - 1] == ' ') {
        text.size--;
    }
    return text;
}

/* jsonb stores its strings as text, which cannot hold a NUL. */
static struct pg_value input_json(struct pg_work *work, enum pg_type type, struct bytes text)
{
    if (span_parse(text).size == 0) {
        return invalid(work, type, text);
    }
    for (struct bytes rest = text; type == PG_JSONB && rest.size > 0;) {
        if (scan_text(&rest, "\\u0000")) {
            pg_fail(work, "22P05", "unsupported Unicode escape sequence");
        } else {
            /* NOLINTNEXTLINE(clang-analyzer-security.ArrayBound): rest is not empty */
            (void)scan_bytes(&rest, rest.data[0] == '\\' ? 2 : 1);
        }
    }
    return pg_value_of(text);
}

struct pg_value pg_input(struct pg_work *work, struct pg_declared to, struct bytes text)
{
    if (!bytes_is_utf8(text) || (text.size > 0 && memchr(text.data, 0, text.size) != NULL)) {
        pg_fail(work, "22021", "invalid byte sequence for encoding \"UTF8\"");
        return (struct pg_value){0};
    }
    const struct bytes word = without_spaces(text);
    switch (pg_types[to.type].category) {
    case PG_CATEGORY_NONE:
    case PG_CATEGORY_TEXT:
        return input_text(work, to, text);
    case PG_CATEGORY_BOOL:
        return pg_is_among(word, "t|true|y|yes|on|1")    ? pg_value_of(BYTES_LITERAL("t"))
               : pg_is_among(word, "f|false|n|no|off|0") ? pg_value_of(BYTES_LITERAL("f"))
                                                         : invalid(work, to.type, text);
    case PG_CATEGORY_NUMBER:
        return pg_is_integer(to.type) ? input_integer(work, to.type, word)
                                      : input_number(work, to, word);
    case PG_CATEGORY_INSTANT:
        return input_instant(work, to, word);
    case PG_CATEGORY_UUID:
        return input_uuid(work, text);
    case PG_CATEGORY_BYTES:
        return input_bytea(work, text);
    case PG_CATEGORY_JSON:
        return input_json(work, to.type, text);
    }
    UNREACHABLE();
}

struct pg_value
pg_cast(struct pg_work *work, struct pg_value value, enum pg_type from, struct pg_declared to)
{
    struct pg_number number;
    if (!value.is_set || (from == to.type && !to.has_length)) {
        return value;
    }
    if (from == PG_BOOL) {
        const bool is_true = value.text.data[0] == 't';
        value.text = bytes_of_text(pg_is_integer(to.type) ? (is_true ? "1" : "0")
                                                          : (is_true ? "true" : "false"));
    } else if (pg_types[from].category == PG_CATEGORY_NUMBER && pg_is_integer(to.type) &&
               pg_number_parse(&work->scratch, value.text, &number)) {
        value.text = pg_number_text(&work->scratch, pg_number_round(&work->scratch, number, 0));
    }
    return pg_input(work, to, value.text);
}

/* -Infinity, the finite numbers, Infinity, NaN. */
static int rank_of(struct pg_work *work, struct pg_value value, struct pg_number *number)
{
    return pg_number_parse(&work->scratch, value.text, number) ? 0
           : value.text.data[0] == '-'                         ? -1
           : value.text.data[0] == 'I'                         ? 1
                                                               : 2;
}

int pg_compare(struct pg_work *work, enum pg_type type, struct pg_value a, struct pg_value b)
{
    if (pg_types[type].category != PG_CATEGORY_NUMBER) {
        return bytes_compare(a.text, b.text);
    }
    struct pg_number first;
    struct pg_number second;
    const int first_rank = rank_of(work, a, &first);
    const int second_rank = rank_of(work, b, &second);
    return first_rank != 0 || second_rank != 0 ? first_rank - second_rank
                                               : pg_number_compare(first, second);
}

struct bytes pg_key_text(struct pg_work *work, enum pg_type type, struct pg_value value)
{
    struct pg_number number;
    return pg_types[type].category == PG_CATEGORY_NUMBER &&
                   pg_number_parse(&work->scratch, value.text, &number)
               ? pg_number_float_text(&work->scratch, number, PG_EXPONENT_MAX)
               : value.text;
}
