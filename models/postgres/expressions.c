/* Parses expressions and resolves their types. Recursion is bounded by PG_DEPTH_MAX. */
#include "models/postgres/sql.h"
#include "models/values/decimal.h"
#include "models/values/scan.h"
#include "sinks/base/format.h"

/* NOLINTBEGIN(misc-no-recursion): bounded by PG_DEPTH_MAX */

void pg_add(struct pg_statement *statement, struct pg_expressions *list, struct pg_expression *item)
{
    list->items = scratch_grow(&statement->work->scratch, list->items, list->count);
    list->items[list->count++] = item;
}

static void limit_depth(struct pg_statement *statement, uint32_t depth)
{
    if (depth > PG_DEPTH_MAX) {
        pg_fail(
            statement->work, PG_NOT_MODELLED, "an expression of more than %u levels", PG_DEPTH_MAX);
    }
}

static struct pg_expression *node(struct pg_statement *statement,
                                  enum pg_operator op,
                                  enum pg_type type,
                                  struct pg_expressions operands)
{
    struct pg_expression *result = scratch_take(&statement->work->scratch, sizeof(*result));
    *result = (struct pg_expression){.op = op,
                                     .declared.type = type,
                                     .operands = operands.items,
                                     .count = operands.count,
                                     .name = BYTES_LITERAL("?column?")};
    for (uint32_t i = 0; i < operands.count; i++) {
        const struct pg_expression *operand = operands.items[i];
        result->height = operand->height >= result->height ? operand->height + 1 : result->height;
        result->reads_row |= operand->reads_row;
        result->has_aggregate |= operand->has_aggregate;
    }
    limit_depth(statement, result->height);
    return result;
}

static struct pg_expressions list_of(struct pg_statement *statement,
                                     struct pg_expression *first,
                                     struct pg_expression *second_or_null)
{
    struct pg_expressions list = {0};
    pg_add(statement, &list, first);
    if (second_or_null != NULL) {
        pg_add(statement, &list, second_or_null);
    }
    return list;
}

struct pg_expression *
pg_constant(struct pg_statement *statement, enum pg_type type, struct pg_value value)
{
    struct pg_expression *result = node(statement, PG_CONSTANT, type, (struct pg_expressions){0});
    result->value = value;
    return result;
}

struct pg_expression *pg_column_expression(struct pg_statement *statement,
                                           const struct pg_column *column)
{
    struct pg_expression *result =
        node(statement, PG_COLUMN, column->declared.type, (struct pg_expressions){0});
    result->detail = column->position;
    result->name = column->name;
    result->reads_row = true;
    return result;
}

/* --- types ------------------------------------------------------------------------------------- */

static enum pg_category category_of(const struct pg_expression *expression)
{
    return pg_types[expression->declared.type].category;
}

/* A literal or parameter without a type takes the one that is asked of it. */
static struct pg_expression *
convert(struct pg_statement *statement, struct pg_expression *expression, struct pg_declared to)
{
    if (expression->declared.type == PG_UNKNOWN && expression->op == PG_PARAMETER) {
        enum pg_type *type = &statement->parameter_types[expression->detail];
        *type = *type == PG_UNKNOWN ? to.type : *type;
        expression->declared.type = *type;
    } else if (expression->declared.type == PG_UNKNOWN) {
        expression->declared.type = to.type;
        expression->value = pg_cast(
            statement->work, expression->value, PG_UNKNOWN, (struct pg_declared){.type = to.type});
    }
    if (expression->declared.type == to.type && !to.has_length) {
        return expression;
    }
    struct pg_expression *result =
        node(statement, PG_CAST, to.type, list_of(statement, expression, NULL));
    result->declared = to;
    result->name = expression->name;
    return result;
}

struct pg_expression *
pg_assign(struct pg_statement *statement, struct pg_expression *expression, struct pg_declared to)
{
    const enum pg_category category = pg_types[to.type].category;
    if (category_of(expression) != PG_CATEGORY_NONE && category_of(expression) != category &&
        category != PG_CATEGORY_TEXT) {
        pg_fail(statement->work,
                "42804",
                "a value of type %s is needed but expression is of type %s",
                pg_types[to.type].name,
                pg_types[expression->declared.type].name);
    }
    return convert(statement, expression, to);
}

/* Give all operands their common type, and return it. */
static enum pg_type unify(struct pg_statement *statement, struct pg_expressions operands)
{
    enum pg_type type = PG_UNKNOWN;
    for (uint32_t i = 0; i < operands.count; i++) {
        const enum pg_type own = operands.items[i]->declared.type;
        if (type != PG_UNKNOWN && own != PG_UNKNOWN &&
            pg_types[own].category != pg_types[type].category) {
            pg_fail(statement->work,
                    "42883",
                    "operator does not exist for %s and %s",
                    pg_types[type].name,
                    pg_types[own].name);
        }
        type = own > type ? own : type;
    }
    type = type == PG_UNKNOWN || type == PG_VARCHAR ? PG_TEXT : type;
    for (uint32_t i = 0; i < operands.count; i++) {
        /* All numbers compare by value and all texts by bytes, so a column stays usable as a key. */
        const enum pg_category category = category_of(operands.items[i]);
        if (category != PG_CATEGORY_NUMBER && category != PG_CATEGORY_TEXT) {
            operands.items[i] =
                convert(statement, operands.items[i], (struct pg_declared){.type = type});
        }
    }
    return type;
}

static struct pg_expression *comparison(struct pg_statement *statement,
                                        enum pg_operator op,
                                        uint32_t orders,
                                        struct pg_expressions operands)
{
    if (pg_types[unify(statement, operands)].category == PG_CATEGORY_JSON) {
        pg_fail(statement->work, PG_NOT_MODELLED, "comparisons of JSON");
    }
    struct pg_expression *result = node(statement, op, PG_BOOL, operands);
    result->detail = orders;
    return result;
}

static struct pg_expression *
logical(struct pg_statement *statement, enum pg_operator op, struct pg_expressions operands)
{
    for (uint32_t i = 0; i < operands.count; i++) {
        operands.items[i] =
            pg_assign(statement, operands.items[i], (struct pg_declared){.type = PG_BOOL});
    }
    return node(statement, op, PG_BOOL, operands);
}

static void need_exact_number(struct pg_statement *statement, enum pg_type type)
{
    if (!pg_is_integer(type) && type != PG_NUMERIC) {
        pg_fail(statement->work, PG_NOT_MODELLED, "arithmetic on %s", pg_types[type].name);
    }
}

static struct pg_expression *arithmetic(struct pg_statement *statement,
                                        uint8_t sign,
                                        struct pg_expression *left,
                                        struct pg_expression *right)
{
    const struct pg_expressions operands = list_of(statement, left, right);
    const enum pg_type type = unify(statement, operands);
    need_exact_number(statement, type);
    struct pg_expression *result = node(statement, PG_ARITHMETIC, type, operands);
    result->detail = sign;
    return result;
}

/* --- operands ---------------------------------------------------------------------------------- */

static struct pg_expression *parse_number(struct pg_statement *statement, const char *sign)
{
    const struct bytes token = pg_tokens_take(&statement->tokens);
    const struct bytes text = scratch_join(&statement->work->scratch, bytes_of_text(sign), token);
    struct bytes rest = token;
    int64_t number = 0;
    const bool is_integer =
        scan_digits(&rest).size == token.size && decimal_parse_i64(text, 0, &number);
    const enum pg_type type = !is_integer                                  ? PG_NUMERIC
                              : number >= INT32_MIN && number <= INT32_MAX ? PG_INT4
                                                                           : PG_INT8;
    return pg_constant(
        statement, type, pg_input(statement->work, (struct pg_declared){.type = type}, text));
}

static struct pg_expression *parse_parameter(struct pg_statement *statement)
{
    struct bytes digits = pg_tokens_take(&statement->tokens);
    int64_t number = 0;
    (void)scan_text(&digits, "$");
    if (!scan_number(&digits, 5, &number) || number < 1 || number > statement->parameter_count) {
        pg_fail(statement->work, "42P02", "there is no parameter $%d", (int)number);
        return pg_constant(statement, PG_UNKNOWN, (struct pg_value){0});
    }
    struct pg_expression *result = node(statement,
                                        PG_PARAMETER,
                                        statement->parameter_types[number - 1],
                                        (struct pg_expressions){0});
    result->detail = (uint32_t)number - 1;
    return result;
}

/* After the opening parenthesis. */
static struct pg_expressions parse_list(struct pg_statement *statement, struct pg_expressions list)
{
    do {
        pg_add(statement, &list, pg_parse(statement));
    } while (pg_accept(statement, ","));
    pg_expect(statement, ")");
    return list;
}

static struct pg_expression *parse_aggregate(struct pg_statement *statement, struct bytes name)
{
    if (!statement->allows_aggregates) {
        pg_fail(statement->work, "42803", "aggregate functions are not allowed here");
    }
    statement->allows_aggregates = false;
    const bool is_count = pg_is_among(name, "count");
    struct pg_expression *operand =
        is_count && pg_accept(statement, "*")
            ? pg_constant(statement, PG_BOOL, pg_value_of(BYTES_LITERAL("t")))
            : pg_parse(statement);
    statement->allows_aggregates = true;
    pg_expect(statement, ")");
    const struct pg_expressions operands = list_of(statement, operand, NULL);
    struct pg_expression *result =
        node(statement, PG_MIN_MAX, unify(statement, operands), operands);
    if (is_count) {
        result->op = PG_COUNT;
        result->declared.type = PG_INT8;
    } else if (pg_is_among(name, "sum")) {
        need_exact_number(statement, result->declared.type);
        result->op = PG_SUM;
        result->declared.type = result->declared.type < PG_INT8 ? PG_INT8 : PG_NUMERIC;
    }
    result->detail = pg_is_among(name, "min") ? PG_LESS : PG_GREATER;
    result->reads_row = false;
    result->has_aggregate = true;
    return result;
}

static struct pg_expression *text_constant(struct pg_statement *statement, struct bytes text)
{
    return pg_constant(statement, PG_TEXT, pg_value_of(text));
}

static struct pg_expression *parse_call(struct pg_statement *statement, struct bytes name)
{
    const struct pg_expressions none = {0};
    if (pg_is_among(name, "count|sum|min|max")) {
        return parse_aggregate(statement, name);
    }
    if (pg_is_among(name, "coalesce|greatest|least")) {
        const struct pg_expressions operands = parse_list(statement, none);
        const enum pg_type type = unify(statement, operands);
        struct pg_expression *result = node(
            statement, pg_is_among(name, "coalesce") ? PG_COALESCE : PG_EXTREME, type, operands);
        result->detail = pg_is_among(name, "least") ? PG_LESS : PG_GREATER;
        return result;
    }
    if (pg_is_among(name, "pg_has_role")) { /* every user is a superuser */
        (void)parse_list(statement, none);
        return pg_constant(statement, PG_BOOL, pg_value_of(BYTES_LITERAL("t")));
    }
    if (!pg_is_among(
            name,
            "now|transaction_timestamp|gen_random_uuid|current_database|current_schema|version")) {
        pg_fail(statement->work, PG_NOT_MODELLED, "the function %.*s", FORMAT_BYTES(name));
    }
    pg_expect(statement, ")");
    return pg_is_among(name, "gen_random_uuid") ? node(statement, PG_UUID_RANDOM, PG_UUID, none)
           : pg_is_among(name, "current_database")
               ? text_constant(statement, statement->session->database)
           : pg_is_among(name, "current_schema") ? text_constant(statement, BYTES_LITERAL("public"))
           : pg_is_among(name, "version")
               ? text_constant(statement, BYTES_LITERAL("PostgreSQL 15.0 (sinkproof)"))
               : node(statement, PG_NOW, PG_TIMESTAMPTZ, none);
}

static struct pg_expression *parse_named(struct pg_statement *statement)
{
    struct bytes name = pg_expect_name(statement);
    struct bytes qualifier = {0};
    if (pg_accept(statement, ".")) {
        qualifier = name;
        name = pg_expect_name(statement);
    }
    if (pg_accept(statement, "(")) {
        struct pg_expression *call = parse_call(statement, name);
        call->name = name;
        return call;
    }
    if (statement->tokens.kind == PG_TOKEN_STRING) { /* such as interval '1 day' */
        pg_unexpected(statement);
    }
    const bool is_excluded = statement->has_excluded && pg_is_among(qualifier, "excluded");
    if (qualifier.size > 0 && !is_excluded && !bytes_equal(qualifier, statement->alias)) {
        pg_fail(statement->work,
                "42P01",
                "missing FROM-clause entry for table \"%.*s\"",
                FORMAT_BYTES(qualifier));
    }
    const struct pg_column *column = pg_find_column(statement, name);
    if (column == NULL) {
        return pg_constant(statement, PG_UNKNOWN, (struct pg_value){0});
    }
    if (statement->has_excluded && qualifier.size == 0) {
        pg_fail(
            statement->work, "42702", "column reference \"%.*s\" is ambiguous", FORMAT_BYTES(name));
    }
    struct pg_expression *result = pg_column_expression(statement, column);
    result->op = is_excluded ? PG_EXCLUDED : PG_COLUMN;
    return result;
}

static struct pg_expression *parse_cast_type(struct pg_statement *statement,
                                             struct pg_expression *operand)
{
    const struct pg_declared to = pg_expect_type(statement);
    if (to.type == PG_VARCHAR && to.has_length) {
        pg_fail(statement->work, PG_NOT_MODELLED, "a cast that truncates");
    }
    return convert(statement, operand, to);
}

static struct pg_expression *parse_primary(struct pg_statement *statement)
{
    const enum pg_token_kind kind = statement->tokens.kind;
    if (kind == PG_TOKEN_NUMBER || kind == PG_TOKEN_PARAMETER) {
        return kind == PG_TOKEN_NUMBER ? parse_number(statement, "") : parse_parameter(statement);
    }
    if (kind == PG_TOKEN_STRING) {
        return pg_constant(statement, PG_UNKNOWN, pg_value_of(pg_expect_string(statement)));
    }
    if (pg_accept(statement, "null")) {
        return pg_constant(statement, PG_UNKNOWN, (struct pg_value){0});
    }
    const bool is_true = pg_accept(statement, "true");
    if (is_true || pg_accept(statement, "false")) {
        return pg_constant(statement, PG_BOOL, pg_value_of(bytes_of_text(is_true ? "t" : "f")));
    }
    if (pg_accept(statement, "current_timestamp")) {
        return node(statement, PG_NOW, PG_TIMESTAMPTZ, (struct pg_expressions){0});
    }
    if (pg_accept(statement, "current_user")) {
        return text_constant(statement, statement->session->user);
    }
    const bool is_cast = pg_accept(statement, "cast (");
    if (!is_cast && !pg_accept(statement, "(")) {
        return parse_named(statement);
    }
    struct pg_expression *inner = pg_parse(statement);
    if (is_cast) {
        pg_expect(statement, "as");
        inner = parse_cast_type(statement, inner);
    }
    pg_expect(statement, ")");
    return inner;
}

/* --- operators, from the tightest -------------------------------------------------------------- */

static struct pg_expression *parse_signed(struct pg_statement *statement)
{
    const bool is_negative = pg_accept(statement, "-");
    const bool is_literal = is_negative && statement->tokens.kind == PG_TOKEN_NUMBER;
    struct pg_expression *result =
        is_literal ? parse_number(statement, "-") : parse_primary(statement);
    while (pg_accept(statement, "::")) {
        result = parse_cast_type(statement, result);
    }
    return is_negative && !is_literal
               ? arithmetic(statement,
                            '-',
                            pg_constant(statement, PG_INT2, pg_integer(statement->work, 0)),
                            result)
               : result;
}

static struct pg_expression *parse_terms(struct pg_statement *statement, bool is_sum)
{
    struct pg_expression *left = is_sum ? parse_terms(statement, false) : parse_signed(statement);
    while (pg_ok(statement->work) &&
           pg_is_among(statement->tokens.current, is_sum ? "+|-" : "*|/|%")) {
        const uint8_t sign = pg_tokens_take(&statement->tokens).data[0];
        left = arithmetic(statement,
                          sign,
                          left,
                          is_sum ? parse_terms(statement, false) : parse_signed(statement));
    }
    return left;
}

static struct pg_expression *parse_concatenation(struct pg_statement *statement)
{
    const struct pg_declared text = {.type = PG_TEXT};
    struct pg_expression *left = parse_terms(statement, true);
    while (pg_accept(statement, "||")) {
        struct pg_expression *right = parse_terms(statement, true);
        if (category_of(left) >= PG_CATEGORY_BYTES || category_of(right) >= PG_CATEGORY_BYTES) {
            pg_fail(statement->work, PG_NOT_MODELLED, "|| on bytea or JSON");
        }
        left = convert(statement, left, text);
        left = node(statement,
                    PG_CONCAT,
                    PG_TEXT,
                    list_of(statement, left, convert(statement, right, text)));
    }
    return left;
}

static struct pg_expression *
negated_if(struct pg_statement *statement, bool is_negated, struct pg_expression *operand)
{
    return is_negated ? logical(statement, PG_NOT, list_of(statement, operand, NULL)) : operand;
}

static struct pg_expression *parse_in(struct pg_statement *statement, struct pg_expression *left)
{
    struct pg_expression *in = comparison(
        statement, PG_IN, PG_EQUAL, parse_list(statement, list_of(statement, left, NULL)));
    bool is_fixed = true;
    for (uint32_t i = 1; i < in->count; i++) {
        const struct pg_expression *item = in->operands[i];
        while (item->op == PG_CAST) {
            item = item->operands[0];
        }
        is_fixed &= item->op == PG_CONSTANT || item->op == PG_PARAMETER;
    }
    in->set_or_null =
        is_fixed ? SCRATCH_NEW(&statement->work->scratch, struct pg_value_set, 1) : NULL;
    return in;
}

static struct pg_expression *parse_comparison(struct pg_statement *statement)
{
    static const char *const signs[] = {[PG_LESS] = "<",
                                        [PG_EQUAL] = "=",
                                        [PG_LESS | PG_EQUAL] = "<=",
                                        [PG_GREATER] = ">",
                                        [PG_LESS | PG_GREATER] = "<>|!=",
                                        [PG_EQUAL | PG_GREATER] = ">="};
    struct pg_expression *left = parse_concatenation(statement);
    for (uint32_t orders = PG_LESS; orders < ARRAY_COUNT(signs); orders++) {
        if (pg_is_among(statement->tokens.current, signs[orders])) {
            (void)pg_tokens_take(&statement->tokens);
            return comparison(statement,
                              PG_COMPARE,
                              orders,
                              list_of(statement, left, parse_concatenation(statement)));
        }
    }
    const bool is_negated = (pg_is_at(statement, "not in") || pg_is_at(statement, "not like")) &&
                            pg_accept(statement, "not");
    if (pg_accept(statement, "in (")) {
        left = parse_in(statement, left);
    } else if (pg_accept(statement, "like")) {
        left = comparison(
            statement, PG_LIKE, 0, list_of(statement, left, parse_concatenation(statement)));
    }
    return negated_if(statement, is_negated, left);
}

static struct pg_expression *parse_test(struct pg_statement *statement)
{
    const bool has_not = pg_accept(statement, "not");
    struct pg_expression *left = parse_comparison(statement);
    if (pg_accept(statement, "is")) {
        const bool is_negated = pg_accept(statement, "not");
        if (pg_accept(statement, "distinct from")) {
            left = comparison(
                statement, PG_DISTINCT, 0, list_of(statement, left, parse_comparison(statement)));
        } else {
            pg_expect(statement, "null");
            left = node(statement, PG_IS_NULL, PG_BOOL, list_of(statement, left, NULL));
        }
        left = negated_if(statement, is_negated, left);
    }
    return negated_if(statement, has_not, left);
}

static struct pg_expression *parse_logical(struct pg_statement *statement, bool is_or)
{
    struct pg_expressions operands = {0};
    do {
        pg_add(
            statement, &operands, is_or ? parse_logical(statement, false) : parse_test(statement));
    } while (pg_accept(statement, is_or ? "or" : "and"));
    return operands.count == 1 ? operands.items[0]
                               : logical(statement, is_or ? PG_OR : PG_AND, operands);
}

struct pg_expression *pg_parse(struct pg_statement *statement)
{
    limit_depth(statement, ++statement->depth);
    struct pg_expression *result = pg_ok(statement->work)
                                       ? parse_logical(statement, true)
                                       : pg_constant(statement, PG_UNKNOWN, (struct pg_value){0});
    statement->depth--;
    return result;
}

struct pg_expression *pg_parse_condition(struct pg_statement *statement)
{
    return pg_assign(statement, pg_parse(statement), (struct pg_declared){.type = PG_BOOL});
}

/* NOLINTEND(misc-no-recursion) */
