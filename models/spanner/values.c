/* Values as google/spanner/v1/type.proto encodes them: validation, canonical form and key order.
 * Dates, NUMERIC and JSON are the GoogleSQL types that BigQuery has too. */
#include "models/spanner/state.h"
#include "models/values/decimal.h"
#include "models/values/json_span.h"
#include "models/values/scan.h"
#include "sinks/base/base64.h"
#include "sinks/port/bigquery_time.h"

#define SIGN_BIT          (UINT64_C(1) << 63)
#define INFINITY_BITS     UINT64_C(0x7ff0000000000000)
#define CELL_BYTES_MAX    (10u << 20)
#define STRING_LENGTH_MAX 2621440u
#define NUMERIC_SCALE     9u
#define NUMERIC_DIGITS    38u
#define TEXT_SIZE         48u /* of the longest number or timestamp */
#define SECONDS_SIZE      19u /* of a timestamp up to its fraction */
#define DOUBLE_DIGITS     17u
#define JSON_DEPTH_MAX    80u

const struct spanner_value sp_null = {.has_null_value = true};

const struct spanner_value *sp_string(struct spanner *model, struct bytes text)
{
    struct spanner_value *value = SP_NEW(model, struct spanner_value, 1);
    *value = spanner_string(text);
    return value;
}

static struct byte_writer new_text(struct spanner *model, size_t capacity)
{
    struct byte_writer writer;
    byte_writer_init(&writer, scratch_take(&model->scratch, capacity), capacity);
    return writer;
}

/* --- scalars ----------------------------------------------------------------------------------- */

bool sp_parse_int64(struct bytes text, int64_t *value)
{
    const bool negative = text.size > 0 && text.data[0] == '-';
    const size_t start = negative || (text.size > 0 && text.data[0] == '+');
    uint64_t magnitude = 0;
    for (size_t i = start; i < text.size; i++) {
        if (text.data[i] < '0' || text.data[i] > '9' || magnitude > SIGN_BIT / 10) {
            return false;
        }
        magnitude = magnitude * 10 + (uint64_t)(text.data[i] - '0');
    }
    *value = (int64_t)(negative ? 0 - magnitude : magnitude);
    return text.size > start && magnitude <= (negative ? SIGN_BIT : SIGN_BIT - 1);
}

static bool convert_int64(struct spanner *model, struct bytes *text)
{
    int64_t value = 0;
    if (!sp_parse_int64(*text, &value)) {
        return false;
    }
    if (text->data[0] <= '0') { /* a sign or a leading zero */
        *text = scratch_format(&model->scratch, "%lld", (long long)value);
    }
    return true;
}

static bool convert_numeric(struct spanner *model, struct bytes *text)
{
    struct decimal number;
    if (!decimal_parse(*text, NUMERIC_SCALE, &number) || number.rounded ||
        decimal_digit_count(number) > NUMERIC_DIGITS) {
        return false;
    }
    struct byte_writer writer = new_text(model, TEXT_SIZE);
    decimal_print(number, &writer);
    *text = byte_writer_view(&writer);
    return true;
}

/* Whether a text is a prefix of "YYYY-MM-DDTHH:MM:SS.FFFFFFFFF" that names a real time. */
static bool is_civil_time(struct bytes text)
{
    static const char pattern[] = "0000-00-00T00:00:00.000000000";
    int64_t parts[7] = {0};
    uint32_t part = 0;
    if (text.size >= sizeof(pattern)) {
        return false;
    }
    for (size_t i = 0; i < text.size; i++) {
        if (pattern[i] == '0' && text.data[i] >= '0' && text.data[i] <= '9') {
            parts[part] = parts[part] * 10 + (text.data[i] - '0');
        } else if (text.data[i] == (uint8_t)pattern[i]) {
            part++;
        } else {
            return false;
        }
    }
    const struct civil_time time = {parts[0], parts[1], parts[2], parts[3], parts[4], parts[5], 0};
    int64_t micros = 0;
    return civil_to_micros(&time, &micros);
}

/* Without trailing zeros and the final Z, timestamps sort as their texts do. */
static struct bytes sortable_time(struct bytes text)
{
    text.size--;
    while (text.size > SECONDS_SIZE &&
           (text.data[text.size - 1] == '0' || text.data[text.size - 1] == '.')) {
        text.size--;
    }
    return text;
}

static bool convert_timestamp(struct spanner *model, struct bytes *text)
{
    if (text->size <= SECONDS_SIZE || text->data[text->size - 1] != 'Z' ||
        !is_civil_time((struct bytes){text->data, text->size - 1})) {
        return false;
    }
    *text = scratch_join(&model->scratch, sortable_time(*text), BYTES_LITERAL("Z"));
    return true;
}

const struct spanner_value *sp_time(struct spanner *model, int64_t micros)
{
    const struct civil_time time = civil_of_micros(micros);
    const uint32_t fields[] = {(uint32_t)time.year,
                               (uint32_t)time.month,
                               (uint32_t)time.day,
                               (uint32_t)time.hour,
                               (uint32_t)time.minute,
                               (uint32_t)time.second,
                               (uint32_t)time.micro};
    /* Each commit needs one, and printf is slow. The fields are filled from the right. */
    uint8_t form[] = "0000-00-00T00:00:00.000000Z";
    const struct bytes text = {form, sizeof(form) - 1};
    size_t field = ARRAY_COUNT(fields);
    uint32_t rest = 0;
    for (size_t i = text.size; i-- > 0;) {
        if (form[i] == '0') {
            form[i] = (uint8_t)('0' + rest % 10);
            rest /= 10;
        } else if (field > 0) {
            rest = fields[--field];
        }
    }
    return sp_string(model, scratch_join(&model->scratch, sortable_time(text), BYTES_LITERAL("Z")));
}

static const struct spanner_value *commit_time(struct spanner *model)
{
    if (model->commit_time == NULL) {
        CLAUSE_APPLIES("SP-26");
        model->commit_time = sp_time(model, model->last_commit);
    }
    return model->commit_time;
}

static size_t base64_digit_count(struct bytes text)
{
    size_t count = text.size;
    while (count > 0 && text.size - count < 2 && text.data[count - 1] == '=') {
        count--;
    }
    return count;
}

static bool convert_base64(struct spanner *model, struct bytes *text)
{
    const size_t count = base64_digit_count(*text);
    size_t i = 0;
    for (; i + BYTES_WORD_SIZE <= count; i += BYTES_WORD_SIZE) {
        const uint64_t word = bytes_word(text->data + i);
        const uint64_t digits =
            bytes_word_between(word, 'a', 'z') | bytes_word_between(word, 'A', 'Z') |
            bytes_word_between(word, '/', '9') | bytes_word_between(word, '+', '+');
        if ((word & BYTES_WORD_HIGH) != 0 || digits != BYTES_WORD_HIGH) {
            return false;
        }
    }
    for (; i < count; i++) {
        if (base64_digit(text->data[i]) < 0 || text->data[i] == '-' || text->data[i] == '_') {
            return false;
        }
    }
    if (count == text->size && count % 4 > 1) {
        *text = scratch_join(&model->scratch, *text, bytes_of_text(count % 4 == 2 ? "==" : "="));
    }
    return text->size % 4 == 0;
}

struct bytes sp_decode_base64(struct spanner *model, struct bytes text)
{
    struct bytes data = {0};
    (void)base64_decode(text, scratch_take(&model->scratch, text.size + 1), &data);
    return data;
}

/* SP-36. No double needs more than 17 digits, so a longer number cannot come back from one. */
static bool number_is_preserved(struct bytes *rest)
{
    const bool negative = scan_text(rest, "-");
    const struct bytes whole = scan_digits(rest);
    const struct bytes fraction = scan_text(rest, ".") ? scan_digits(rest) : (struct bytes){0};
    const bool has_exponent = scan_any(rest, "eE") != 0;
    if (has_exponent) {
        (void)scan_sign(rest);
        (void)scan_digits(rest);
    }
    const struct bytes limit =
        bytes_of_text(negative ? "9223372036854775808" : "18446744073709551615");
    if (fraction.size == 0 && !has_exponent &&
        (whole.size < limit.size ||
         (whole.size == limit.size && bytes_compare(whole, limit) <= 0))) {
        return true;
    }
    size_t first = SIZE_MAX;
    size_t last = 0;
    for (size_t i = 0; i < whole.size + fraction.size; i++) {
        if ((i < whole.size ? whole.data[i] : fraction.data[i - whole.size]) != '0') {
            first = first < i ? first : i;
            last = i;
        }
    }
    return first == SIZE_MAX || last - first < DOUBLE_DIGITS;
}

static bool is_storable_json(struct bytes text)
{
    struct bytes rest = span_parse(text);
    bool is_valid = rest.size > 0;
    for (uint32_t depth = 0; is_valid && rest.size > 0;) {
        const uint8_t c = rest.data[0];
        if (c == '-' || (c >= '0' && c <= '9')) {
            is_valid = number_is_preserved(&rest);
            continue;
        }
        (void)scan_bytes(&rest, 1);
        while (c == '"' && !scan_text(&rest, "\"")) {
            (void)scan_bytes(&rest, rest.data[0] == '\\' ? 2 : 1);
        }
        depth = depth + (c == '[' || c == '{') - (c == ']' || c == '}');
        is_valid = depth <= JSON_DEPTH_MAX;
    }
    return is_valid;
}

/* 32 hex digits, perhaps in braces, with a hyphen allowed after each four. */
static bool convert_uuid(struct spanner *model, struct bytes *text)
{
    const size_t size = sizeof("00000000-0000-0000-0000-000000000000") - 1;
    uint8_t *canonical = scratch_take(&model->scratch, size);
    struct bytes rest = *text;
    const bool has_braces = scan_text(&rest, "{");
    for (size_t at = 0, digits = 0; at < size; digits++) {
        (void)(digits > 0 && digits % 4 == 0 && scan_text(&rest, "-"));
        if (digits >= 8 && digits <= 20 && digits % 4 == 0) {
            canonical[at++] = '-';
        }
        const uint8_t c = rest.size > 0 ? spanner_fold_case(rest.data[0]) : 0;
        if ((c < '0' || c > '9') && (c < 'a' || c > 'f')) {
            return false;
        }
        canonical[at++] = c;
        (void)scan_bytes(&rest, 1);
    }
    *text = (struct bytes){canonical, size};
    return (!has_braces || scan_text(&rest, "}")) && rest.size == 0;
}

static bool convert_text(struct spanner *model, uint8_t type, struct bytes *text)
{
    switch (type) {
    case SPANNER_STRING:
        return bytes_is_utf8(*text);
    case SPANNER_BYTES:
        return convert_base64(model, text);
    case SPANNER_INT64:
        return convert_int64(model, text);
    case SPANNER_NUMERIC:
        return convert_numeric(model, text);
    case SPANNER_TIMESTAMP:
        return convert_timestamp(model, text);
    case SPANNER_DATE:
        return text->size == sizeof("YYYY-MM-DD") - 1 && is_civil_time(*text);
    case SPANNER_UUID:
        return convert_uuid(model, text);
    case SPANNER_JSON:
        CLAUSE_APPLIES("SP-36");
        return is_storable_json(*text);
    case SPANNER_FLOAT32:
    case SPANNER_FLOAT64:
        return bytes_equal(*text, BYTES_LITERAL("NaN")) ||
               bytes_equal(*text, BYTES_LITERAL("Infinity")) ||
               bytes_equal(*text, BYTES_LITERAL("-Infinity"));
    default:
        return false;
    }
}

static const struct spanner_value *
convert_scalar(struct spanner *model, uint8_t type, const struct spanner_value *value)
{
    if (value->has_string_value) {
        struct bytes text = value->string_value;
        if (!convert_text(model, type, &text)) {
            return NULL;
        }
        return text.data == value->string_value.data ? value : sp_string(model, text);
    }
    const bool fits =
        value->has_null_value || (value->has_bool_value && type == SPANNER_BOOL) ||
        (value->has_number_value && (type == SPANNER_FLOAT64 || type == SPANNER_FLOAT32));
    return fits ? value : NULL;
}

static const struct spanner_value *
convert_array(struct spanner *model, uint8_t type, const struct spanner_value *value)
{
    if (value->list_value == NULL) {
        return value->has_null_value ? value : NULL;
    }
    const struct port_list given = value->list_value->values;
    const void **items = SP_NEW(model, const void *, given.count);
    for (uint32_t i = 0; i < given.count; i++) {
        items[i] = convert_scalar(model, type, given.items[i]);
        if (items[i] == NULL) {
            return NULL;
        }
    }
    struct spanner_value *array = SP_NEW(model, struct spanner_value, 1);
    array->list_value = sp_list(model, items, given.count);
    return array;
}

struct spanner_list_value *sp_list(struct spanner *model, const void *const *items, uint32_t count)
{
    struct spanner_list_value *list = SP_NEW(model, struct spanner_list_value, 1);
    list->values = (struct port_list){items, count};
    return list;
}

const struct spanner_value *
sp_convert(struct spanner *model, const struct column *column, const struct spanner_value *value)
{
    const struct spanner_value *converted =
        (column->is_array ? convert_array : convert_scalar)(model, column->type, value);
    if (converted == NULL) {
        SP_FAIL(model,
                PORT_FAILED_PRECONDITION,
                "Invalid value for column %.*s: Expected %s%s.",
                FORMAT_BYTES(column->name),
                column->is_array ? "an ARRAY of " : "",
                sp_type_name(column->type));
    }
    return converted;
}

/* --- constraints ------------------------------------------------------------------------------- */

static bool is_too_long(const struct column *column, struct bytes text)
{
    if (column->type == SPANNER_BYTES) {
        return base64_digit_count(text) * 3 / 4 >
               (column->length_max > 0 ? column->length_max : CELL_BYTES_MAX);
    }
    const size_t length_max = column->length_max > 0 ? column->length_max : STRING_LENGTH_MAX;
    size_t length = text.size;
    for (size_t i = 0; length > length_max && i < text.size; i++) {
        length -= (text.data[i] & 0xc0) == 0x80; /* a UTF-8 continuation byte is no character */
    }
    return length > length_max;
}

/* SP-14, SP-26. */
static bool check_constraints(struct spanner *model,
                              const struct column *column,
                              const struct spanner_value *value)
{
    CLAUSE_APPLIES("SP-14");
    if (value->has_null_value) {
        return !column->not_null || SP_FAIL(model,
                                            PORT_FAILED_PRECONDITION,
                                            "%.*s must not be NULL.",
                                            FORMAT_BYTES(column->name));
    }
    const void *itself = value;
    const struct port_list scalars =
        value->list_value != NULL ? value->list_value->values : (struct port_list){&itself, 1};
    for (uint32_t i = 0; i < scalars.count; i++) {
        if (is_too_long(column, ((const struct spanner_value *)scalars.items[i])->string_value)) {
            return SP_FAIL(model,
                           PORT_FAILED_PRECONDITION,
                           "New value exceeds the maximum size limit for this column: %.*s.",
                           FORMAT_BYTES(column->name));
        }
    }
    if (column->allows_commit_timestamp &&
        bytes_compare(sortable_time(value->string_value),
                      sortable_time(commit_time(model)->string_value)) > 0) {
        return SP_FAIL(model,
                       PORT_FAILED_PRECONDITION,
                       "Cannot write timestamps in the future to column %.*s.",
                       FORMAT_BYTES(column->name));
    }
    return true;
}

const struct spanner_value *
sp_accept(struct spanner *model, const struct column *column, const struct spanner_value *value)
{
    if (column->allows_commit_timestamp &&
        bytes_equal(value->string_value, BYTES_LITERAL(SPANNER_COMMIT_TIMESTAMP))) {
        return commit_time(model);
    }
    const struct spanner_value *converted = sp_convert(model, column, value);
    return converted != NULL && check_constraints(model, column, converted) ? converted : NULL;
}

/* --- key order --------------------------------------------------------------------------------- */

/* Escaped and terminated, so that no encoded text is a prefix of another. */
static void encode_text(struct byte_writer *key, struct bytes text)
{
    const uint8_t *zero = NULL;
    while (text.size > 0 && (zero = memchr(text.data, 0, text.size)) != NULL) {
        const size_t size = (size_t)(zero - text.data) + 1;
        byte_writer_bytes(key, (struct bytes){text.data, size});
        byte_writer_u8(key, 1);
        text = (struct bytes){zero + 1, text.size - size};
    }
    byte_writer_bytes(key, text);
    byte_writer_bytes(key, BYTES_LITERAL("\0\0"));
}

/* NaN sorts first, and the two zeros are equal. */
static uint64_t sortable_float(const struct spanner_value *value)
{
    uint64_t bits = value->number_value;
    if (value->has_string_value) {
        const uint8_t first = value->string_value.data[0];
        bits = INFINITY_BITS | (first == '-' ? SIGN_BIT : 0) | (first == 'N');
    }
    if ((bits & ~SIGN_BIT) > INFINITY_BITS) {
        return 0;
    }
    return bits > SIGN_BIT ? ~bits : bits | SIGN_BIT;
}

static void encode_numeric(struct byte_writer *key, struct bytes text)
{
    struct decimal number;
    const bool parsed = decimal_parse(text, NUMERIC_SCALE, &number);
    CHECK(parsed);
    byte_writer_u8(key, !number.negative);
    for (size_t i = DECIMAL_SIZE; i-- > 0;) {
        byte_writer_u8(key, (uint8_t)(number.magnitude[i] ^ (number.negative ? 0xff : 0)));
    }
}

static void encode_part(struct spanner *model,
                        struct byte_writer *key,
                        uint8_t type,
                        const struct spanner_value *value)
{
    int64_t number = 0;
    switch (type) {
    case SPANNER_BOOL:
        byte_writer_u8(key, value->bool_value);
        break;
    case SPANNER_INT64:
        (void)sp_parse_int64(value->string_value, &number);
        byte_writer_u64_be(key, (uint64_t)number ^ SIGN_BIT);
        break;
    case SPANNER_FLOAT64:
        byte_writer_u64_be(key, sortable_float(value));
        break;
    case SPANNER_NUMERIC:
        encode_numeric(key, value->string_value);
        break;
    case SPANNER_TIMESTAMP:
        encode_text(key, sortable_time(value->string_value));
        break;
    case SPANNER_BYTES:
        encode_text(key, sp_decode_base64(model, value->string_value));
        break;
    default:
        encode_text(key, value->string_value);
    }
}

/* No part begins with 0xff, ascending or descending, which sp_span_of_prefix relies on. */
struct bytes sp_encode_key(struct spanner *model,
                           const struct key_shape *shape,
                           const struct spanner_list_value *key)
{
    size_t capacity = 0;
    for (uint32_t i = 0; i < key->values.count; i++) {
        const struct spanner_value *value = key->values.items[i];
        capacity += 2 + DECIMAL_SIZE + 2 * value->string_value.size;
    }
    struct byte_writer writer = new_text(model, capacity);
    for (uint32_t i = 0; i < key->values.count; i++) {
        const struct spanner_value *value = key->values.items[i];
        const size_t start = writer.size;
        byte_writer_u8(&writer, value->has_null_value ? 1 : 2);
        if (!value->has_null_value) {
            encode_part(model, &writer, shape->columns[i]->type, value);
        }
        CHECK(!writer.overflowed);
        for (size_t at = start; shape->descending[i] && at < writer.size; at++) {
            writer.data[at] ^= 0xff;
        }
    }
    return byte_writer_view(&writer);
}
