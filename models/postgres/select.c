/* SELECT from at most one table. */
#include "models/freedoms.h"
#include "models/postgres/sql.h"
#include "models/values/decimal.h"

#include <inttypes.h>

#define SORT_KEYS_MAX 64u

static struct pg_expression *typed(struct pg_statement *statement, struct pg_expression *expression)
{
    return expression->declared.type == PG_UNKNOWN
               ? pg_assign(statement, expression, (struct pg_declared){.type = PG_TEXT})
               : expression;
}

void pg_parse_outputs(struct pg_statement *statement)
{
    const struct pg_table *table = statement->table_or_null;
    do {
        if (table != NULL && pg_accept(statement, "*")) {
            for (uint32_t i = 0; i < table->column_count; i++) {
                pg_add(statement,
                       &statement->outputs,
                       pg_column_expression(statement, table->columns[i]));
            }
        } else {
            struct pg_expression *output = typed(statement, pg_parse(statement));
            const struct bytes alias = pg_accept_alias(statement);
            output->name = alias.size > 0 ? alias : output->name;
            pg_add(statement, &statement->outputs, output);
        }
        if (statement->outputs.count > PG_COLUMNS_MAX) {
            pg_fail(statement->work, "54011", "too many columns in the result");
        }
    } while (pg_accept(statement, ","));
}

static struct pg_value *evaluate_all(struct pg_statement *statement,
                                     struct pg_expressions list,
                                     const struct pg_value *cells)
{
    struct pg_value *values = scratch_take(&statement->work->scratch, list.count * sizeof(*values));
    for (uint32_t i = 0; i < list.count; i++) {
        values[i] = pg_evaluate(statement, list.items[i], cells);
    }
    return values;
}

/* Also counts the rows of a statement that returns none. */
void pg_emit(struct pg_statement *statement, const struct pg_value *cells_or_null)
{
    statement->rows =
        scratch_grow(&statement->work->scratch, statement->rows, statement->row_count);
    statement->rows[statement->row_count++] =
        evaluate_all(statement, statement->outputs, cells_or_null);
}

/* NULL sorts after every value. */
static int compare_matches(const void *first, const void *second)
{
    const struct pg_match *a = first;
    const struct pg_match *b = second;
    const struct pg_statement *statement = a->statement;
    for (uint32_t i = 0; i < statement->sort_keys.count; i++) {
        const struct pg_value x = a->sort_keys[i];
        const struct pg_value y = b->sort_keys[i];
        const int order =
            x.is_set && y.is_set
                ? pg_compare(statement->work, statement->sort_keys.items[i]->declared.type, x, y)
                : (int)y.is_set - (int)x.is_set;
        if (order != 0) {
            return (statement->descending >> i & 1) != 0 ? -order : order;
        }
    }
    return 0;
}

/* The position or name of an output, or an expression. */
static struct pg_expression *parse_sort_key(struct pg_statement *statement)
{
    const struct pg_expressions outputs = statement->outputs;
    if (statement->tokens.kind == PG_TOKEN_NUMBER) {
        const uint32_t position = pg_expect_count(statement);
        if (position >= 1 && position <= outputs.count) {
            return outputs.items[position - 1];
        }
        pg_fail(statement->work, "42P10", "ORDER BY position is not in select list");
    }
    struct pg_tokens ahead = statement->tokens;
    const struct bytes name = pg_tokens_take_content(&ahead, statement->work);
    for (uint32_t i = 0;
         i < outputs.count && (ahead.kind != PG_TOKEN_SYMBOL || ahead.current.data[0] == ',');
         i++) {
        if (bytes_equal(outputs.items[i]->name, name)) {
            statement->tokens = ahead;
            return outputs.items[i];
        }
    }
    return typed(statement, pg_parse(statement));
}

static void parse_order(struct pg_statement *statement)
{
    do {
        pg_add(statement, &statement->sort_keys, parse_sort_key(statement));
        if (statement->sort_keys.count > SORT_KEYS_MAX) {
            pg_unexpected(statement);
        } else if (!pg_accept(statement, "asc") && pg_accept(statement, "desc")) {
            statement->descending |= UINT64_C(1) << (statement->sort_keys.count - 1);
        }
    } while (pg_accept(statement, ","));
}

/* The outputs name the table's columns, so FROM is read first. Returns what follows it. */
static struct pg_tokens parse_from(struct pg_statement *statement)
{
    const struct pg_tokens start = statement->tokens;
    for (size_t depth = 0; statement->tokens.kind != PG_TOKEN_END && pg_ok(statement->work);) {
        if (depth == 0 && pg_accept(statement, "from")) {
            (void)pg_expect_table(statement);
            const struct bytes alias = pg_accept_alias(statement);
            statement->alias = alias.size > 0 ? alias : statement->alias;
            break;
        }
        if (!pg_accept(statement, "distinct from")) {
            depth += pg_is_at(statement, "(");
            depth -= depth > 0 && pg_is_at(statement, ")");
            (void)pg_tokens_take(&statement->tokens);
        }
    }
    const struct pg_tokens after = statement->tokens;
    statement->tokens = start;
    return after;
}

static bool is_aggregated(struct pg_statement *statement)
{
    bool has_aggregate = false;
    bool reads_row = false;
    for (uint32_t i = 0; i < statement->outputs.count; i++) {
        has_aggregate |= statement->outputs.items[i]->has_aggregate;
        reads_row |= statement->outputs.items[i]->reads_row;
    }
    if (has_aggregate && reads_row && statement->tokens.kind == PG_TOKEN_END) {
        pg_fail(statement->work, "42803", "a column must be used in an aggregate function");
    }
    return has_aggregate;
}

static int64_t limit_of(struct pg_statement *statement, const struct pg_expression *limit_or_null)
{
    int64_t limit = INT64_MAX;
    const struct pg_value value = limit_or_null == NULL
                                      ? ((struct pg_value){0})
                                      : pg_evaluate(statement, limit_or_null, NULL);
    if (value.is_set && (!decimal_parse_i64(value.text, 0, &limit) || limit < 0)) {
        pg_fail(statement->work, "2201W", "LIMIT must not be negative");
    }
    return limit;
}

static void emit_matches(struct pg_statement *statement, int64_t limit, bool locks)
{
    for (uint32_t i = 0; i < statement->match_count; i++) {
        statement->matches[i]->sort_keys =
            evaluate_all(statement, statement->sort_keys, statement->matches[i]->cells);
    }
    scratch_sort(&statement->work->scratch,
                 (void **)statement->matches,
                 statement->match_count,
                 compare_matches);
    const struct freedom freedom =
        statement->sort_keys.count == 0
            ? freedom_draw_order(&statement->model->target.env, statement->match_count)
            : (struct freedom){.count = statement->match_count};
    for (uint32_t i = 0; i < statement->match_count && i < limit; i++) {
        const struct pg_match *match = statement->matches[freedom_index(freedom, i)];
        if (locks) {
            pg_lock(statement->model, statement->transaction, match->row_or_null);
        }
        pg_emit(statement, match->cells);
    }
}

void pg_run_select(struct pg_statement *statement)
{
    const struct pg_tokens after_from = parse_from(statement);
    const struct pg_table *table = statement->table_or_null;
    statement->allows_aggregates = true;
    pg_parse_outputs(statement);
    statement->allows_aggregates = false;
    if (table != NULL) {
        pg_expect(statement, "from");
        statement->tokens = after_from;
    }
    const struct pg_expression *condition =
        pg_accept(statement, "where") ? pg_parse_condition(statement) : NULL;
    if (pg_accept(statement, "order by")) {
        parse_order(statement);
    }
    const struct pg_expression *limit =
        pg_accept(statement, "limit")
            ? pg_assign(statement, pg_parse(statement), (struct pg_declared){.type = PG_INT8})
            : NULL;
    if (limit != NULL && limit->reads_row) {
        pg_fail(statement->work, "42P10", "argument of LIMIT must not contain variables");
    }
    const bool locks = table != NULL && pg_accept(statement, "for update");
    const bool aggregates = is_aggregated(statement);
    if (locks && aggregates) {
        pg_fail(statement->work, PG_NOT_MODELLED, "FOR UPDATE with an aggregate");
    }
    if (!(locks ? pg_starts_writing(statement) : pg_starts(statement))) {
        return;
    }
    pg_find_rows(statement, condition);
    if (!aggregates) {
        emit_matches(statement, limit_of(statement, limit), locks);
    } else if (limit_of(statement, limit) > 0) {
        pg_emit(statement, NULL);
    }
    statement->tag =
        scratch_format(&statement->work->scratch, "SELECT %" PRIu32, statement->row_count);
}
