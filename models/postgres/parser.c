/* Names, tables, columns and types. */
#include "models/postgres/sql.h"
#include "models/values/scan.h"
#include "sinks/base/format.h"

bool pg_accept(struct pg_statement *statement, const char *tokens)
{
    return pg_ok(statement->work) && pg_tokens_accept(&statement->tokens, tokens);
}

bool pg_is_at(const struct pg_statement *statement, const char *tokens)
{
    struct pg_tokens ahead = statement->tokens;
    return pg_ok(statement->work) && pg_tokens_accept(&ahead, tokens);
}

void pg_unexpected(struct pg_statement *statement)
{
    if (statement->tokens.kind == PG_TOKEN_END) {
        pg_fail(statement->work, "42601", "syntax error at end of input");
    } else {
        pg_fail(statement->work,
                PG_NOT_MODELLED,
                "the syntax at \"%.*s\"",
                FORMAT_BYTES(statement->tokens.current));
    }
}

void pg_expect(struct pg_statement *statement, const char *tokens)
{
    if (!pg_accept(statement, tokens)) {
        pg_unexpected(statement);
    }
}

static bool is_at_name(const struct pg_statement *statement)
{
    static const char reserved[] =
        "all|and|any|array|as|case|check|constraint|cross|default|distinct|do|except|fetch|for|"
        "foreign|from|full|"
        "group|having|ilike|inner|intersect|into|join|left|like|limit|natural|not|offset|on|only|"
        "or|order|"
        "primary|returning|right|select|table|union|unique|using|where|window|with";
    return statement->tokens.kind == PG_TOKEN_QUOTED_NAME ||
           (statement->tokens.kind == PG_TOKEN_WORD &&
            !pg_is_among(statement->tokens.current, reserved));
}

struct bytes pg_expect_name(struct pg_statement *statement)
{
    if (!is_at_name(statement)) {
        pg_unexpected(statement);
    }
    return pg_tokens_take_content(&statement->tokens, statement->work);
}

struct bytes pg_expect_string(struct pg_statement *statement)
{
    if (statement->tokens.kind != PG_TOKEN_STRING) {
        pg_unexpected(statement);
    }
    return pg_tokens_take_content(&statement->tokens, statement->work);
}

uint32_t pg_expect_count(struct pg_statement *statement)
{
    struct bytes text = statement->tokens.current;
    int64_t count = 0;
    if (!scan_number(&text, 9, &count) || text.size > 0) {
        pg_unexpected(statement);
    }
    (void)pg_tokens_take(&statement->tokens);
    return (uint32_t)count;
}

struct bytes pg_expect_table_name(struct pg_statement *statement, struct bytes *bare_name)
{
    const struct bytes first = pg_expect_name(statement);
    const bool has_schema = pg_accept(statement, ".");
    *bare_name = has_schema ? pg_expect_name(statement) : first;
    return !has_schema || pg_is_among(first, "public|pg_catalog")
               ? *bare_name
               : scratch_format(&statement->work->scratch,
                                "%.*s.%.*s",
                                FORMAT_BYTES(first),
                                FORMAT_BYTES(*bare_name));
}

struct pg_table *pg_expect_table(struct pg_statement *statement)
{
    const struct bytes name = pg_expect_table_name(statement, &statement->alias);
    struct bytes rest = name;
    statement->table_or_null = pg_find_table(statement->model, statement->transaction, name);
    if (statement->table_or_null != NULL) {
        return statement->table_or_null;
    }
    if (scan_text(&rest, "pg_") || scan_text(&rest, "information_schema.")) {
        pg_fail(statement->work, PG_NOT_MODELLED, "the catalog %.*s", FORMAT_BYTES(name));
    }
    pg_fail(statement->work, "42P01", "relation \"%.*s\" does not exist", FORMAT_BYTES(name));
    return NULL;
}

struct bytes pg_accept_alias(struct pg_statement *statement)
{
    return pg_accept(statement, "as") || (is_at_name(statement) && !pg_is_at(statement, "set"))
               ? pg_expect_name(statement)
               : ((struct bytes){0});
}

struct pg_column *pg_find_column(struct pg_statement *statement, struct bytes name)
{
    const struct pg_table *table = statement->table_or_null;
    for (uint32_t i = 0; table != NULL && i < table->column_count; i++) {
        if (bytes_equal(table->columns[i]->name, name)) {
            return table->columns[i];
        }
    }
    if (pg_is_among(name, "xmin|xmax|ctid|tableoid")) {
        pg_fail(statement->work, PG_NOT_MODELLED, "system columns");
    }
    /* SQL calls these functions without parentheses, so they look like columns. */
    if (pg_is_among(name,
                    "current_catalog|current_date|current_role|current_schema|current_time|"
                    "localtime|localtimestamp|session_user|user")) {
        pg_fail(statement->work, PG_NOT_MODELLED, "the function %.*s", FORMAT_BYTES(name));
    }
    pg_fail(statement->work, "42703", "column \"%.*s\" does not exist", FORMAT_BYTES(name));
    return NULL;
}

struct pg_columns pg_accept_columns(struct pg_statement *statement)
{
    if (!pg_accept(statement, "(")) {
        return (struct pg_columns){statement->table_or_null->columns,
                                   statement->table_or_null->column_count};
    }
    struct pg_columns list = {0};
    do {
        struct pg_column *column = pg_find_column(statement, pg_expect_name(statement));
        for (uint32_t i = 0; i < list.count; i++) {
            if (list.items[i] == column) {
                pg_fail(statement->work,
                        "42701",
                        "column \"%.*s\" specified more than once",
                        FORMAT_BYTES(list.items[i]->name));
            }
        }
        if (column != NULL) {
            list.items = scratch_grow(&statement->work->scratch, list.items, list.count);
            list.items[list.count++] = column;
        }
    } while (pg_accept(statement, ","));
    pg_expect(statement, ")");
    return list;
}

struct pg_declared pg_expect_type(struct pg_statement *statement)
{
    enum {
        PRECISION_MAX = 1000
    };
    struct pg_declared declared = {0};
    for (uint32_t type = PG_BOOL; type < PG_TYPE_COUNT && declared.type == PG_UNKNOWN; type++) {
        if (pg_is_among(statement->tokens.current, pg_types[type].aliases)) {
            (void)pg_tokens_take(&statement->tokens);
            declared.type = (enum pg_type)type;
        } else if (pg_accept(statement, pg_types[type].name)) {
            declared.type = (enum pg_type)type;
        }
    }
    if (declared.type == PG_UNKNOWN) {
        pg_fail(statement->work,
                PG_NOT_MODELLED,
                "the type %.*s",
                FORMAT_BYTES(statement->tokens.current));
    }
    const bool is_timestamp = declared.type == PG_TIMESTAMP || declared.type == PG_TIMESTAMPTZ;
    if ((is_timestamp || declared.type == PG_NUMERIC || declared.type == PG_VARCHAR) &&
        pg_accept(statement, "(")) {
        declared.has_length = true;
        declared.length = pg_expect_count(statement);
        declared.scale = declared.type == PG_NUMERIC && pg_accept(statement, ",")
                             ? pg_expect_count(statement)
                             : 0;
        pg_expect(statement, ")");
    }
    if (declared.scale > PRECISION_MAX) {
        pg_fail(statement->work, "22023", "NUMERIC scale must be at most %d", PRECISION_MAX);
    }
    if (is_timestamp && !pg_accept(statement, "without time zone") &&
        pg_accept(statement, "with time zone")) {
        declared.type = PG_TIMESTAMPTZ;
    }
    return declared;
}
