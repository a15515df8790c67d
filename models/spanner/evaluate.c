/* Evaluates an expression for one row, with SQL's three-valued logic. */
#include "models/spanner/sql.h"
#include "models/values/decimal.h"
#include "sinks/base/digest.h"

#define NUMERIC_SCALE     9u
#define NUMERIC_TEXT_SIZE 48u
#define NAN_BITS_MIN      UINT64_C(0x7ff0000000000001)

static const struct spanner_value *out_of_range(struct spanner *model, const char *problem)
{
    SP_FAIL(model, PORT_OUT_OF_RANGE, "%s.", problem);
    return NULL;
}

static bool is_nan(uint8_t type, const struct spanner_value *value)
{
    return (type == SPANNER_FLOAT64 || type == SPANNER_FLOAT32) &&
           (bytes_equal(value->string_value, BYTES_LITERAL("NaN")) ||
            (value->number_value & INT64_MAX) >= NAN_BITS_MIN);
}

static enum sql_order order_of(struct spanner *model,
                               uint8_t type,
                               const struct spanner_value *a,
                               const struct spanner_value *b)
{
    int order = 0;
    int64_t numbers[2] = {0};
    if (is_nan(type, a) || is_nan(type, b)) {
        return SQL_UNORDERED;
    }
    if (type == SPANNER_STRING) {
        order = bytes_compare(a->string_value, b->string_value);
    } else if (type == SPANNER_INT64 && sp_parse_int64(a->string_value, &numbers[0]) &&
               sp_parse_int64(b->string_value, &numbers[1])) {
        order = (numbers[0] > numbers[1]) - (numbers[0] < numbers[1]);
    } else {
        const struct bytes first = sql_sort_key(model, type, a, false);
        order = bytes_compare(first, sql_sort_key(model, type, b, false));
    }
    return order < 0 ? SQL_LESS : order > 0 ? SQL_GREATER : SQL_EQUAL;
}

static const struct spanner_value *contains(struct spanner *model,
                                            uint8_t type,
                                            const struct spanner_value *value,
                                            const struct spanner_value *array)
{
    const struct spanner_value *result = sql_bool(false);
    for (uint32_t i = 0; array->list_value != NULL && i < array->list_value->values.count; i++) {
        const struct spanner_value *element = array->list_value->values.items[i];
        if (value->has_null_value || element->has_null_value) {
            result = &sp_null;
        } else if (order_of(model, type, value, element) == SQL_EQUAL) {
            return sql_bool(true);
        }
    }
    return result;
}

/* --- numbers ----------------------------------------------------------------------------------- */

static bool product_overflows(int64_t a, int64_t b)
{
    const uint64_t x = a < 0 ? 0 - (uint64_t)a : (uint64_t)a;
    const uint64_t y = b < 0 ? 0 - (uint64_t)b : (uint64_t)b;
    return x != 0 && y > ((uint64_t)INT64_MAX + ((a < 0) != (b < 0))) / x;
}

static const struct spanner_value *
calculate_int64(struct spanner *model, enum sql_operator op, struct bytes left, struct bytes right)
{
    int64_t a = 0;
    int64_t b = 0;
    (void)sp_parse_int64(left, &a);
    (void)sp_parse_int64(right, &b);
    if (op == SQL_MOD) {
        return b == 0 ? out_of_range(model, "Division by zero")
                      : sql_int64(model, b == -1 ? 0 : a % b);
    }
    const bool overflows = op == SQL_ADD        ? (b > 0 ? a > INT64_MAX - b : a < INT64_MIN - b)
                           : op == SQL_SUBTRACT ? (b < 0 ? a > INT64_MAX + b : a < INT64_MIN + b)
                                                : product_overflows(a, b);
    return overflows ? out_of_range(model, "int64 overflow")
                     : sql_int64(model,
                                 op == SQL_ADD        ? a + b
                                 : op == SQL_SUBTRACT ? a - b
                                                      : a * b);
}

/* Add a number, or subtract it, in two's complement. */
static void accumulate(uint8_t sum[DECIMAL_SIZE], struct bytes text, bool subtracts)
{
    struct decimal number;
    const bool parsed = decimal_parse(text, NUMERIC_SCALE, &number);
    CHECK(parsed);
    const bool negative = number.negative != subtracts;
    uint32_t carry = negative;
    for (size_t i = 0; i < DECIMAL_SIZE; i++) {
        carry += sum[i] + (uint32_t)(number.magnitude[i] ^ (negative ? 0xff : 0));
        sum[i] = (uint8_t)carry;
        carry >>= 8;
    }
}

static const struct spanner_value *
calculate_numeric(struct spanner *model, bool subtracts, struct bytes left, struct bytes right)
{
    const struct sql_type type = {.code = SPANNER_NUMERIC};
    uint8_t sum[DECIMAL_SIZE] = {0};
    accumulate(sum, left, false);
    accumulate(sum, right, subtracts);
    struct byte_writer text;
    byte_writer_init(&text, scratch_take(&model->scratch, NUMERIC_TEXT_SIZE), NUMERIC_TEXT_SIZE);
    decimal_print(decimal_of_bytes((struct bytes){sum, DECIMAL_SIZE - 1}, false, NUMERIC_SCALE),
                  &text);
    return sql_cast(model, sp_string(model, byte_writer_view(&text)), type, type);
}

/* Every sequence and identity column takes from one bit-reversed counter. */
static const struct spanner_value *next_value(struct spanner *model)
{
    const uint64_t counter = ++model->generated_count;
    uint64_t reversed = 0;
    for (uint32_t bit = 0; bit < 63; bit++) {
        reversed = reversed << 1 | (counter >> bit & 1);
    }
    return sql_int64(model, (int64_t)reversed);
}

/* --- texts ------------------------------------------------------------------------------------- */

static const struct spanner_value *uuid(struct spanner *model)
{
    const uint64_t high = digest_mix(++model->generated_count);
    const uint64_t low = digest_mix(high);
    return sp_string(model,
                     scratch_format(&model->scratch,
                                    "%08llx-%04llx-4%03llx-8%03llx-%012llx",
                                    (unsigned long long)(high >> 32),
                                    (unsigned long long)(high >> 16 & 0xffff),
                                    (unsigned long long)(high & 0xfff),
                                    (unsigned long long)(low >> 52),
                                    (unsigned long long)(low & UINT64_C(0xffffffffffff))));
}

static const struct spanner_value *
change_case(struct spanner *model, struct bytes text, bool is_upper)
{
    uint8_t *changed = scratch_take(&model->scratch, text.size);
    for (size_t i = 0; i < text.size; i++) {
        const uint8_t lower = spanner_fold_case(text.data[i]);
        if (lower >= 0x80) {
            SP_FAIL(model, PORT_UNIMPLEMENTED, "LOWER and UPPER are modelled only for ASCII.");
            return NULL;
        }
        changed[i] =
            is_upper && lower >= 'a' && lower <= 'z' ? (uint8_t)(lower - 'a' + 'A') : lower;
    }
    return sp_string(model, (struct bytes){changed, text.size});
}

static const struct spanner_value *length_of(struct spanner *model, struct bytes text)
{
    int64_t length = 0;
    for (size_t i = 0; i < text.size; i++) {
        length += (text.data[i] & 0xc0) != 0x80;
    }
    return sql_int64(model, length);
}

static const struct spanner_value *
concatenate(struct spanner *model, const struct spanner_value *const *parts, uint32_t count)
{
    uint64_t size = 0;
    for (uint32_t i = 0; i < count; i++) {
        size += parts[i]->string_value.size;
    }
    if (size > SQL_BYTES_MAX) {
        return out_of_range(model, "The output of CONCAT exceeds 1 MB");
    }
    struct byte_writer text;
    byte_writer_init(&text, scratch_take(&model->scratch, (size_t)size), (size_t)size);
    for (uint32_t i = 0; i < count; i++) {
        byte_writer_bytes(&text, parts[i]->string_value);
    }
    return sp_string(model, byte_writer_view(&text));
}

/* --- operators --------------------------------------------------------------------------------- */

static const struct spanner_value *
array_of(struct spanner *model, const struct spanner_value *const *elements, uint32_t count)
{
    const void **items = SP_NEW(model, const void *, count);
    for (uint32_t i = 0; i < count; i++) {
        items[i] = elements[i];
    }
    struct spanner_value *array = SP_NEW(model, struct spanner_value, 1);
    array->list_value = sp_list(model, items, count);
    return array;
}

static const struct spanner_value *apply(struct spanner *model,
                                         const struct expression *node,
                                         const struct spanner_value *const *values,
                                         bool has_null)
{
    switch (node->op) {
    case SQL_CAST:
        return sql_cast(model, values[0], node->operands[0]->type, node->type);
    case SQL_ARRAY:
        return array_of(model, values, node->count);
    case SQL_AND:
    case SQL_OR: /* no operand has decided it */
        return has_null ? &sp_null : sql_bool(node->op == SQL_AND);
    case SQL_COALESCE:
        return &sp_null;
    case SQL_IS_NULL:
        return sql_bool(has_null);
    case SQL_IN:
        return contains(model, node->operands[0]->type.code, values[0], values[1]);
    case SQL_NOT:
        return has_null ? &sp_null : sql_bool(!values[0]->bool_value);
    case SQL_COMPARE:
        return has_null
                   ? &sp_null
                   : sql_bool((order_of(model, node->operands[0]->type.code, values[0], values[1]) &
                               node->orders) != 0);
    case SQL_ADD:
    case SQL_SUBTRACT:
    case SQL_MULTIPLY:
    case SQL_MOD:
        if (has_null) {
            return &sp_null;
        }
        return node->type.code == SPANNER_INT64
                   ? calculate_int64(
                         model, node->op, values[0]->string_value, values[1]->string_value)
                   : calculate_numeric(model,
                                       node->op == SQL_SUBTRACT,
                                       values[0]->string_value,
                                       values[1]->string_value);
    case SQL_CONCAT:
        return has_null ? &sp_null : concatenate(model, values, node->count);
    case SQL_LOWER:
    case SQL_UPPER:
        return has_null ? &sp_null
                        : change_case(model, values[0]->string_value, node->op == SQL_UPPER);
    case SQL_LENGTH:
        return has_null ? &sp_null : length_of(model, values[0]->string_value);
    case SQL_NOW:
        return sp_time(model, sp_clock(model));
    case SQL_UUID:
        return uuid(model);
    case SQL_NEXT_VALUE:
        return next_value(model);
    case SQL_CONSTANT:
    case SQL_COLUMN:
        break;
    }
    UNREACHABLE();
}

static bool decides(enum sql_operator op, const struct spanner_value *value)
{
    return !value->has_null_value &&
           (op == SQL_COALESCE || op == (value->bool_value ? SQL_OR : SQL_AND));
}

const struct spanner_value *
/* NOLINTNEXTLINE(misc-no-recursion): an expression has at most SQL_DEPTH_MAX levels. */
sql_evaluate(struct spanner *model,
             const struct expression *expression,
             const struct spanner_list_value *cells)
{
    if (expression->op == SQL_CONSTANT || expression->op == SQL_COLUMN) {
        return expression->op == SQL_CONSTANT ? expression->value
                                              : sp_cell(cells, expression->column);
    }
    const struct spanner_value *pair[2] = {&sp_null, &sp_null};
    const struct spanner_value **values =
        expression->count <= 2 ? pair
                               : SP_NEW(model, const struct spanner_value *, expression->count);
    bool has_null = false;
    for (uint32_t i = 0; i < expression->count; i++) {
        values[i] = sql_evaluate(model, expression->operands[i], cells);
        if (values[i] == NULL || decides(expression->op, values[i])) {
            return values[i];
        }
        has_null = has_null || values[i]->has_null_value;
    }
    return apply(model, expression, values, has_null);
}
