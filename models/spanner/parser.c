/* The steps that the parsers of DDL, DML and queries share. */
#include "models/spanner/sql.h"

#define QUOTED_BYTES_MAX 160u

static struct bytes shortened(struct bytes text, size_t size_max)
{
    size_t size = text.size < size_max ? text.size : size_max;
    while (size > 0 && size < text.size && (text.data[size] & 0xc0) == 0x80) {
        size--;
    }
    return (struct bytes){text.data, size};
}

bool sql_unexpected(struct sql_parser *parser, const char *expected)
{
    const struct bytes token = shortened(parser->tokens.current, QUOTED_BYTES_MAX / 4);
    return SP_FAIL(parser->model,
                   PORT_UNIMPLEMENTED,
                   "SQL is invalid or not modelled at \"%.*s\"; expected %s.",
                   FORMAT_BYTES(token),
                   expected);
}

bool sql_name_statement(struct spanner *model, struct bytes text)
{
    const struct bytes start = shortened(text, QUOTED_BYTES_MAX);
    model->error.message = scratch_format(&model->scratch,
                                          "%.*s Statement: %.*s%s",
                                          FORMAT_BYTES(model->error.message),
                                          FORMAT_BYTES(start),
                                          start.size < text.size ? "..." : "");
    return false;
}

bool sql_expect(struct sql_parser *parser, const char *tokens)
{
    return sql_next_is(parser, tokens) || sql_unexpected(parser, tokens);
}

bool sql_expect_name(struct sql_parser *parser, struct bytes *name)
{
    *name = sql_take_name(&parser->tokens);
    return name->size > 0 || sql_unexpected(parser, "a name");
}

bool sql_expect_end(struct sql_parser *parser)
{
    (void)sql_next_is(parser, ";");
    return parser->tokens.current.size == 0 || sql_unexpected(parser, "the end of the statement");
}

struct table *sql_expect_table(struct sql_parser *parser)
{
    struct bytes name;
    if (!sql_expect_name(parser, &name)) {
        return NULL;
    }
    if (sql_is_at(parser->tokens, ".")) {
        sql_unexpected(parser, "a table of the default schema");
        return NULL;
    }
    return sp_table(parser->model, parser->database, name);
}

struct column *sql_expect_column(struct sql_parser *parser, const struct table *table)
{
    struct bytes name;
    if (!sql_expect_name(parser, &name)) {
        return NULL;
    }
    const bool is_qualifier =
        spanner_names_equal(name, parser->alias.size > 0 ? parser->alias : table->name);
    if (is_qualifier && sql_next_is(parser, ".") && !sql_expect_name(parser, &name)) {
        return NULL;
    }
    return sp_column(parser->model, table, name);
}

bool sql_expect_type(struct sql_parser *parser, uint8_t *code)
{
    *code = sp_type_named(parser->tokens.current);
    if (*code == SPANNER_TYPE_NONE) {
        return sql_unexpected(parser, "a type");
    }
    (void)sql_take(&parser->tokens);
    return true;
}

void sql_enter_table(struct sql_parser *parser, const struct table *table)
{
    static const char *const keywords[] = {"where",
                                           "set",
                                           "order",
                                           "limit",
                                           "for",
                                           "join",
                                           "inner",
                                           "left",
                                           "right",
                                           "cross",
                                           "group",
                                           "union"};
    parser->table_or_null = table;
    sql_skip_hint(&parser->tokens);
    for (size_t i = 0; i < ARRAY_COUNT(keywords); i++) {
        if (sql_is_at(parser->tokens, keywords[i])) {
            return;
        }
    }
    (void)sql_next_is(parser, "as");
    parser->alias = sql_take_name(&parser->tokens);
}
