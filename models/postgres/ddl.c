/* CREATE TABLE, CREATE INDEX, CREATE SCHEMA and DROP TABLE. */
#include "models/postgres/sql.h"
#include "sinks/base/format.h"

static struct bytes keep(struct pg_statement *statement, struct bytes text)
{
    return scratch_keep(&statement->work->scratch, text);
}

static struct pg_index *new_index(struct pg_statement *statement,
                                  struct bytes name,
                                  struct pg_columns columns,
                                  bool is_primary)
{
    struct model_scratch *scratch = &statement->work->scratch;
    struct pg_index *index = pg_take(statement->model, sizeof(*index));
    struct bytes usual = statement->table_or_null->bare_name;
    if (columns.count > PG_KEY_COLUMNS_MAX) {
        pg_fail(statement->work,
                "54011",
                "cannot use more than %u columns in an index",
                PG_KEY_COLUMNS_MAX);
    }
    for (uint32_t i = 0; i < columns.count && pg_ok(statement->work); i++) {
        if (columns.items[i]->declared.type == PG_JSON) {
            pg_fail(statement->work,
                    "42704",
                    "data type json has no default operator class for access method \"btree\"");
        }
        index->positions[index->count++] = columns.items[i]->position;
        columns.items[i]->is_required |= is_primary;
        usual = is_primary ? usual
                           : scratch_format(scratch,
                                            "%.*s_%.*s",
                                            FORMAT_BYTES(usual),
                                            FORMAT_BYTES(columns.items[i]->name));
    }
    index->name = keep(
        statement,
        name.size > 0 ? name
                      : scratch_join(scratch, usual, bytes_of_text(is_primary ? "_pkey" : "_key")));
    return index;
}

static void attach_index(struct pg_table *table, struct pg_index *index)
{
    struct pg_index **place = &table->indexes;
    while (*place != NULL) {
        place = &(*place)->next;
    }
    *place = index;
}

static struct pg_columns expect_columns(struct pg_statement *statement)
{
    if (!pg_is_at(statement, "(")) {
        pg_unexpected(statement);
    }
    return pg_accept_columns(statement);
}

static struct bytes text_since(struct pg_statement *statement, struct pg_tokens start)
{
    return keep(statement,
                (struct bytes){start.current.data,
                               start.current.size + start.rest.size -
                                   statement->tokens.current.size - statement->tokens.rest.size});
}

/* A check may name later columns, so it is parsed when the table is complete. */
static void parse_check(struct pg_statement *statement)
{
    const struct pg_tokens start = statement->tokens;
    pg_expect(statement, "(");
    for (size_t depth = 1; depth > 0 && statement->tokens.kind != PG_TOKEN_END;) {
        const struct bytes token = pg_tokens_take(&statement->tokens);
        depth += pg_is_among(token, "(");
        depth -= pg_is_among(token, ")");
    }
    struct pg_check *check = pg_take(statement->model, sizeof(*check));
    *check = (struct pg_check){statement->table_or_null->checks, text_since(statement, start)};
    statement->table_or_null->checks = check;
}

/* Of a column, or of the table. False if none comes next. */
static bool accept_constraint(struct pg_statement *statement, struct pg_column *column_or_null)
{
    struct pg_table *table = statement->table_or_null;
    const struct bytes name =
        pg_accept(statement, "constraint") ? pg_expect_name(statement) : ((struct bytes){0});
    if (pg_accept(statement, "check")) {
        parse_check(statement);
        return true;
    }
    const bool is_primary = pg_accept(statement, "primary key");
    if (!is_primary && !pg_accept(statement, "unique")) {
        return false;
    }
    if (is_primary && table->primary_or_null != NULL) {
        pg_fail(statement->work, "42P16", "multiple primary keys are not allowed");
    }
    struct pg_index *index =
        new_index(statement,
                  name,
                  column_or_null == NULL ? expect_columns(statement)
                                         : ((struct pg_columns){&column_or_null, 1}),
                  is_primary);
    attach_index(table, index);
    table->primary_or_null = is_primary ? index : table->primary_or_null;
    return true;
}

static void parse_default(struct pg_statement *statement, struct pg_column *column)
{
    const struct pg_tokens start = statement->tokens;
    const uint32_t parameter_count = statement->parameter_count;
    statement->parameter_count = 0;
    if (pg_assign(statement, pg_parse(statement), column->declared)->reads_row) {
        pg_fail(statement->work, "42P10", "cannot use column reference in DEFAULT expression");
    }
    statement->parameter_count = parameter_count;
    column->fallback = text_since(statement, start);
}

static void parse_column(struct pg_statement *statement)
{
    struct pg_table *table = statement->table_or_null;
    struct pg_column *column = pg_take(statement->model, sizeof(*column));
    column->name = keep(statement, pg_expect_name(statement));
    column->position = table->column_count;
    column->is_serial = pg_is_among(statement->tokens.current, "smallserial|serial|bigserial");
    column->declared = pg_expect_type(statement);
    for (uint32_t i = 0; i < table->column_count; i++) {
        if (bytes_equal(table->columns[i]->name, column->name)) {
            pg_fail(statement->work,
                    "42701",
                    "column \"%.*s\" specified more than once",
                    FORMAT_BYTES(column->name));
        }
    }
    if (table->column_count == PG_COLUMNS_MAX) {
        pg_fail(statement->work, "54011", "tables can have at most %u columns", PG_COLUMNS_MAX);
    }
    table->columns = scratch_grow(&statement->work->scratch, table->columns, table->column_count);
    table->columns[table->column_count++] = column;
    for (bool has_more = true; has_more;) {
        if (pg_accept(statement, "not null")) {
            column->is_required = true;
        } else if (pg_accept(statement, "default")) {
            parse_default(statement, column);
        } else if (pg_accept(statement, "generated always as identity") ||
                   pg_accept(statement, "generated by default as identity")) {
            column->is_serial = true;
        } else {
            has_more = pg_accept(statement, "null") || accept_constraint(statement, column);
        }
    }
    column->is_required |= column->is_serial;
}

static void create_table(struct pg_statement *statement)
{
    struct postgres *model = statement->model;
    const bool may_exist = pg_accept(statement, "if not exists");
    struct pg_table *table = pg_take(model, sizeof(*table));
    table->node.key = keep(statement, pg_expect_table_name(statement, &table->bare_name));
    table->bare_name = keep(statement, table->bare_name);
    statement->table_or_null = table;
    pg_expect(statement, "(");
    do {
        if (!accept_constraint(statement, NULL)) {
            parse_column(statement);
        }
    } while (pg_accept(statement, ","));
    pg_expect(statement, ")");
    for (const struct pg_check *check = table->checks; check != NULL; check = check->next) {
        (void)pg_parse_stored(statement, check->text, (struct pg_declared){.type = PG_BOOL});
    }
    if (table->column_count == 0) {
        pg_fail(statement->work, PG_NOT_MODELLED, "a table without columns");
    }
    statement->tag = BYTES_LITERAL("CREATE TABLE");
    if (!pg_starts(statement)) {
        return;
    }
    if (pg_find_table(model, statement->transaction, table->node.key) == NULL) {
        const size_t size = table->column_count * sizeof(struct pg_column *);
        table->columns = memcpy(pg_take(model, size), table->columns, size);
        pg_add_table(model, statement->transaction, table);
    } else if (!may_exist) {
        pg_fail(statement->work,
                "42P07",
                "relation \"%.*s\" already exists",
                FORMAT_BYTES(table->bare_name));
    }
}

/* An index that is not unique changes no result. */
static void create_index(struct pg_statement *statement, bool is_unique)
{
    const bool may_exist = pg_accept(statement, "if not exists");
    const struct bytes name =
        pg_is_at(statement, "on") ? ((struct bytes){0}) : pg_expect_name(statement);
    pg_expect(statement, "on");
    struct pg_table *table = pg_expect_table(statement);
    if (table == NULL) {
        return;
    }
    struct pg_index *index = new_index(statement, name, expect_columns(statement), false);
    statement->tag = BYTES_LITERAL("CREATE INDEX");
    if (!pg_starts(statement) || !is_unique) {
        return;
    }
    for (const struct pg_index *other = table->indexes; other != NULL; other = other->next) {
        if (bytes_equal(other->name, name)) {
            if (!may_exist) {
                pg_fail(statement->work,
                        "42P07",
                        "relation \"%.*s\" already exists",
                        FORMAT_BYTES(name));
            }
            return;
        }
    }
    if (table->row_count > 0 || table->is_catalog) {
        pg_fail(
            statement->work, PG_NOT_MODELLED, "a new unique index on a table that has had rows");
    } else {
        attach_index(table, index);
        pg_add_change(statement->model,
                      statement->transaction,
                      (struct pg_change){
                          .kind = PG_CHANGE_CREATE_INDEX, .table = table, .index_or_null = index});
    }
}

void pg_run_create(struct pg_statement *statement)
{
    const bool is_unique = pg_accept(statement, "unique index");
    if (is_unique || pg_accept(statement, "index")) {
        create_index(statement, is_unique);
    } else if (pg_accept(statement, "schema")) { /* every schema exists */
        (void)pg_accept(statement, "if not exists");
        (void)pg_expect_name(statement);
        (void)pg_starts(statement);
        statement->tag = BYTES_LITERAL("CREATE SCHEMA");
    } else {
        pg_expect(statement, "table");
        create_table(statement);
    }
}

void pg_run_drop(struct pg_statement *statement)
{
    struct postgres *model = statement->model;
    pg_expect(statement, "table");
    const bool may_lack = pg_accept(statement, "if exists");
    struct bytes bare_name;
    struct pg_table *table =
        pg_find_table(model, statement->transaction, pg_expect_table_name(statement, &bare_name));
    statement->table_or_null = table;
    statement->tag = BYTES_LITERAL("DROP TABLE");
    if (!pg_starts_writing(statement) || table == NULL) {
        if (statement->executes && !may_lack) {
            pg_fail(
                statement->work, "42P01", "table \"%.*s\" does not exist", FORMAT_BYTES(bare_name));
        }
        return;
    }
    pg_drop_table(model, statement->transaction, table);
}
