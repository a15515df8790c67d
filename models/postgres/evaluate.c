/* Evaluates expressions, with SQL's three-valued logic. */
#include "models/postgres/sql.h"
#include "models/values/decimal.h"
#include "sinks/base/digest.h"

#include <inttypes.h>

#define SCALE_MAX 18

/* NOLINTBEGIN(misc-no-recursion): bounded by PG_DEPTH_MAX */

static struct pg_value truth(bool value)
{
    return pg_value_of(bytes_of_text(value ? "t" : "f"));
}

static bool is_true(struct pg_value value)
{
    return value.is_set && value.text.data[0] == 't';
}

static uint32_t
order_of(struct pg_work *work, enum pg_type type, struct pg_value a, struct pg_value b)
{
    const int order = pg_compare(work, type, a, b);
    return order < 0 ? PG_LESS : order == 0 ? PG_EQUAL : PG_GREATER;
}

static bool apply(uint32_t sign, int64_t a, int64_t b, int64_t *result)
{
    if (a == INT64_MIN || b == INT64_MIN) {
        return false;
    }
    if (sign == '/' || sign == '%') {
        *result = sign == '/' ? a / b : a % b;
    } else if (sign == '*') {
        const int64_t factor = b < 0 ? -b : b;
        if (factor != 0 && (a < 0 ? -a : a) > INT64_MAX / factor) {
            return false;
        }
        *result = a * b;
    } else {
        b = sign == '-' ? -b : b;
        if (b > 0 ? a > INT64_MAX - b : a < INT64_MIN - b) {
            return false;
        }
        *result = a + b;
    }
    return true;
}

static uint32_t scale_of(struct pg_value value)
{
    const uint8_t *point = memchr(value.text.data, '.', value.text.size);
    return point == NULL ? 0 : narrow_u32((size_t)(value.text.data + value.text.size - point - 1));
}

static struct pg_value calculate(
    struct pg_work *work, enum pg_type type, uint32_t sign, struct pg_value a, struct pg_value b)
{
    const bool divides = sign == '/' || sign == '%';
    const uint32_t common = scale_of(a) > scale_of(b) ? scale_of(a) : scale_of(b);
    const uint32_t scale = sign == '*' ? scale_of(a) + scale_of(b) : common;
    int64_t first = 0;
    int64_t second = 0;
    int64_t result = 0;
    const bool fits = scale <= SCALE_MAX && !(divides && type == PG_NUMERIC) &&
                      decimal_parse_i64(a.text, sign == '*' ? scale_of(a) : common, &first) &&
                      decimal_parse_i64(b.text, sign == '*' ? scale_of(b) : common, &second);
    if (fits && divides && second == 0) {
        pg_fail(work, "22012", "division by zero");
    } else if (fits && apply(sign, first, second, &result)) {
        const struct bytes text =
            scale == 0 ? pg_integer(work, result).text
                       : scratch_format(&work->scratch, "%" PRId64 "e-%" PRIu32, result, scale);
        return pg_input(work, (struct pg_declared){.type = type}, text);
    } else if (type == PG_NUMERIC) {
        pg_fail(work, PG_NOT_MODELLED, "numeric division, or arithmetic beyond 18 digits");
    } else {
        pg_fail(work, "22003", "bigint out of range");
    }
    return (struct pg_value){0};
}

static size_t after_character(struct bytes text, size_t at)
{
    do {
        at++;
    } while (at < text.size && (text.data[at] & 0xc0) == 0x80);
    return at;
}

static bool is_like(struct bytes text, struct bytes pattern)
{
    size_t at = 0;
    size_t next = 0;
    size_t retry_at = 0;
    size_t retry_next = 0; /* after the last "%" */
    while (at < text.size) {
        const uint8_t c = next < pattern.size ? pattern.data[next] : 0;
        const size_t literal = next + (c == '\\');
        if (c == '%') {
            retry_next = ++next;
            retry_at = at;
        } else if (c == '_' || (literal < pattern.size && pattern.data[literal] == text.data[at])) {
            at = c == '_' ? after_character(text, at) : at + 1;
            next = literal + 1;
        } else if (retry_next > 0) {
            retry_at = after_character(text, retry_at);
            at = retry_at;
            next = retry_next;
        } else {
            return false;
        }
    }
    while (next < pattern.size && pattern.data[next] == '%') {
        next++;
    }
    return next == pattern.size;
}

/* Version 4, from the history of the run. */
static struct pg_value random_uuid(struct pg_statement *statement)
{
    uint8_t data[16];
    struct byte_writer writer;
    byte_writer_init(&writer, data, sizeof(data));
    for (uint32_t i = 0; i < 2; i++) {
        statement->model->target.digest = digest_fold(statement->model->target.digest, i + 1);
        byte_writer_u64_be(&writer, statement->model->target.digest);
    }
    data[6] = (uint8_t)((data[6] & 0x0f) | 0x40);
    data[8] = (uint8_t)((data[8] & 0x3f) | 0x80);
    return pg_from_binary(statement->work, PG_UUID, byte_writer_view(&writer));
}

/* Aggregates run over the matching rows; coalesce, greatest and least over their operands. */
static struct pg_value fold(struct pg_statement *statement,
                            const struct pg_expression *expression,
                            const struct pg_value *cells)
{
    struct pg_work *work = statement->work;
    const enum pg_type type = expression->declared.type;
    const bool is_aggregate = expression->op >= PG_COUNT;
    struct pg_value result = {0};
    int64_t count = 0;
    for (uint32_t i = 0; i < (is_aggregate ? statement->match_count : expression->count); i++) {
        const struct pg_expression *operand = expression->operands[is_aggregate ? 0 : i];
        struct pg_value value =
            pg_evaluate(statement, operand, is_aggregate ? statement->matches[i]->cells : cells);
        count += value.is_set;
        if (!value.is_set || expression->op == PG_COUNT) {
            continue;
        }
        value = pg_cast(work, value, operand->declared.type, expression->declared);
        if (expression->op == PG_COALESCE || !pg_ok(work)) {
            return value;
        }
        if (result.is_set && expression->op == PG_SUM) {
            result = calculate(work, type, '+', result, value);
        } else if (!result.is_set || order_of(work, type, value, result) == expression->detail) {
            result = value;
        }
    }
    return expression->op == PG_COUNT ? pg_integer(work, count) : result;
}

static struct pg_value look_up(struct pg_statement *statement,
                               const struct pg_expression *in,
                               const struct pg_value *cells)
{
    struct pg_work *work = statement->work;
    struct pg_value_set *set = in->set_or_null;
    const enum pg_type type = in->operands[0]->declared.type;
    for (uint32_t i = 1; !set->is_filled && i < in->count; i++) {
        const struct pg_value value = pg_evaluate(statement, in->operands[i], NULL);
        struct tree_node *node = SCRATCH_NEW(&work->scratch, struct tree_node, 1);
        node->key = value.is_set ? pg_key_text(work, type, value) : value.text;
        set->has_null |= !value.is_set;
        if (value.is_set && tree_find(&set->keys, node->key) == NULL) {
            tree_insert(&set->keys, node);
        }
    }
    set->is_filled = true;
    const struct pg_value sought = pg_evaluate(statement, in->operands[0], cells);
    if (sought.is_set && tree_find(&set->keys, pg_key_text(work, type, sought)) != NULL) {
        return truth(true);
    }
    return set->has_null || !sought.is_set ? ((struct pg_value){0}) : truth(false);
}

/* AND, OR and IN: one operand may decide, and otherwise a NULL makes the result unknown. */
static struct pg_value search(struct pg_statement *statement,
                              const struct pg_expression *expression,
                              const struct pg_value *cells)
{
    const bool is_in = expression->op == PG_IN;
    const bool decisive = expression->op != PG_AND;
    const struct pg_value sought =
        is_in ? pg_evaluate(statement, expression->operands[0], cells) : truth(decisive);
    bool has_null = !sought.is_set;
    for (uint32_t i = is_in; sought.is_set && i < expression->count; i++) {
        const struct pg_value value = pg_evaluate(statement, expression->operands[i], cells);
        has_null |= !value.is_set;
        if (value.is_set &&
            pg_compare(statement->work, expression->operands[0]->declared.type, value, sought) ==
                0) {
            return truth(decisive);
        }
    }
    return has_null ? ((struct pg_value){0}) : truth(!decisive);
}

static struct pg_value binary(struct pg_statement *statement,
                              const struct pg_expression *expression,
                              const struct pg_value *cells)
{
    struct pg_work *work = statement->work;
    const enum pg_type type = expression->operands[0]->declared.type;
    const struct pg_value b = pg_evaluate(statement, expression->operands[1], cells);
    if (!b.is_set && !expression->operands[1]->reads_row && expression->op != PG_DISTINCT) {
        return b; /* the planner folds this, so the other operand cannot fail */
    }
    const struct pg_value a = pg_evaluate(statement, expression->operands[0], cells);
    if (!a.is_set || !b.is_set) {
        return expression->op == PG_DISTINCT ? truth(a.is_set != b.is_set) : ((struct pg_value){0});
    }
    if (expression->op == PG_ARITHMETIC) {
        return calculate(work, expression->declared.type, expression->detail, a, b);
    }
    if (expression->op == PG_CONCAT) {
        return pg_value_of(scratch_join(&work->scratch, a.text, b.text));
    }
    if (expression->op == PG_LIKE) {
        return truth(is_like(a.text, b.text));
    }
    const uint32_t order = order_of(work, type, a, b);
    return truth(expression->op == PG_DISTINCT ? order != PG_EQUAL
                                               : (order & expression->detail) != 0);
}

static struct pg_value unary(struct pg_statement *statement,
                             const struct pg_expression *expression,
                             const struct pg_value *cells)
{
    const struct pg_expression *operand = expression->operands[0];
    const struct pg_value value = pg_evaluate(statement, operand, cells);
    if (expression->op == PG_CAST) {
        return pg_cast(statement->work, value, operand->declared.type, expression->declared);
    }
    return expression->op == PG_IS_NULL ? truth(!value.is_set)
           : value.is_set               ? truth(!is_true(value))
                                        : value;
}

struct pg_value pg_evaluate(struct pg_statement *statement,
                            const struct pg_expression *expression,
                            const struct pg_value *cells_or_null)
{
    if (!pg_ok(statement->work)) {
        return (struct pg_value){0};
    }
    switch (expression->op) {
    case PG_CONSTANT:
        return expression->value;
    case PG_PARAMETER:
        return statement->parameters[expression->detail];
    case PG_COLUMN:
        CHECK(cells_or_null != NULL);
        return cells_or_null[expression->detail];
    case PG_EXCLUDED:
        return statement->excluded[expression->detail];
    case PG_NOW:
        return pg_start_time(statement->model, statement->transaction);
    case PG_UUID_RANDOM:
        return random_uuid(statement);
    case PG_CAST:
    case PG_NOT:
    case PG_IS_NULL:
        return unary(statement, expression, cells_or_null);
    case PG_AND:
    case PG_OR:
    case PG_IN:
        return expression->set_or_null != NULL ? look_up(statement, expression, cells_or_null)
                                               : search(statement, expression, cells_or_null);
    case PG_COMPARE:
    case PG_DISTINCT:
    case PG_LIKE:
    case PG_ARITHMETIC:
    case PG_CONCAT:
        return binary(statement, expression, cells_or_null);
    case PG_COALESCE:
    case PG_EXTREME:
    case PG_COUNT:
    case PG_SUM:
    case PG_MIN_MAX:
        return fold(statement, expression, cells_or_null);
    }
    UNREACHABLE();
}

/* NOLINTEND(misc-no-recursion) */

bool pg_holds(struct pg_statement *statement,
              const struct pg_expression *condition_or_null,
              const struct pg_value *cells_or_null)
{
    return condition_or_null == NULL ||
           is_true(pg_evaluate(statement, condition_or_null, cells_or_null));
}
