/* The statements that create and drop a staging table, and add columns. */
#include "models/bigquery/sql/query.h"

uint32_t query_scalar_type(struct query *query)
{
    if (query_accept(query, "int") || query_accept(query, "bigint")) {
        return BIGQUERY_FIELD_INTEGER;
    }
    const uint32_t type = cell_type_named(query->tokens.current);
    (void)query_require(query,
                        type != BIGQUERY_FIELD_TYPE_NONE && type != BIGQUERY_FIELD_RECORD &&
                            type != BIGQUERY_FIELD_RANGE);
    (void)sql_take(&query->tokens);
    return type;
}

static int64_t read_size(struct query *query)
{
    int64_t size = 0;
    (void)query_require(query, decimal_parse_i64(query->tokens.current, 0, &size));
    (void)sql_take(&query->tokens);
    return size;
}

/* NOLINTBEGIN(misc-no-recursion): query_descend bounds the depth */
static struct port_list read_columns(struct query *query, const char *end);

static const struct bigquery_table_field_schema *read_column(struct query *query)
{
    struct bigquery_table_field_schema *column = scratch_take(query->scratch, sizeof(*column));
    column->name = query_name(query);
    const bool is_array = query_accept(query, "array <");
    if (query_accept(query, "struct <")) {
        column->type = BIGQUERY_FIELD_RECORD;
        column->fields = read_columns(query, ">");
    } else {
        column->type = query_scalar_type(query);
    }
    if (query_accept(query, "(")) {
        *(cell_scale(column->type) > 0 ? &column->precision : &column->max_length) =
            read_size(query);
        column->scale = query_accept(query, ",") ? read_size(query) : 0;
        query_expect(query, ")");
    }
    if (is_array) {
        query_expect(query, ">");
        column->mode = BIGQUERY_FIELD_REPEATED;
    } else if (query_accept(query, "not null")) {
        column->mode = BIGQUERY_FIELD_REQUIRED;
    }
    if (query_accept(query, "options ( description =")) {
        column->description = query_expression(query)->value.bytes;
        query_expect(query, ")");
    }
    return column;
}

static struct port_list read_columns(struct query *query, const char *end)
{
    const void **items = NULL;
    uint32_t count = 0;
    for (bool goes_on = query_descend(query); goes_on;
         goes_on = query_accept(query, ",") && !sql_is_at(query->tokens, end)) {
        QUERY_PUSH(query, items, count, read_column(query));
    }
    query->depth--;
    query_expect(query, end);
    return (struct port_list){items, count};
}
/* NOLINTEND(misc-no-recursion) */

static bool exists(struct query *query, const struct bigquery_table_reference *name)
{
    const struct table *table = bigquery_table_named(query->state, name);
    return table != NULL && table->exists;
}

void query_drop(struct query *query)
{
    const bool may_be_missing = query_accept(query, "if exists");
    const struct bigquery_table_reference name = query_table_name(query);
    query->result.does_nothing = may_be_missing && !exists(query, &name);
    const struct table *table = query->result.does_nothing ? NULL : query_table(query, &name);
    query->result.columns = table != NULL ? table->columns : (struct port_list){0};
}

static void fail_for_columns(struct query *query, const struct field_error *error)
{
    query_fail(query, BIGQUERY_REASON_INVALID_QUERY, "", bigquery_error_text(query->state, error));
}

void query_alter(struct query *query)
{
    query_drop(query); /* It names its table in the same way. */
    struct port_list *columns = &query->result.columns;
    const uint32_t count = columns->count;
    do {
        query_expect(query, "add column");
        const bool may_exist = query_accept(query, "if not exists");
        const struct bigquery_table_field_schema *column = read_column(query);
        const void *item = column;
        struct merge merge = {.scratch = query->scratch, .rules.adds = true};
        const bool is_new = bigquery_find_column(*columns, column->name, 0) == columns->count;
        if (!is_new && !may_exist) {
            query_fail(
                query, BIGQUERY_REASON_INVALID_QUERY, "Column already exists: ", column->name);
        } else if (is_new && query_ok(query) &&
                   !bigquery_merge_columns(&merge, (struct port_list){&item, 1}, columns)) {
            fail_for_columns(query, &merge.error);
        }
    } while (query_accept(query, ","));
    query->result.does_nothing |= columns->count == count;
}

void query_create(struct query *query)
{
    const bool replaces = query_accept(query, "or replace");
    query_expect(query, "table");
    const bool may_exist = !replaces && query_accept(query, "if not exists");
    const struct bigquery_table_reference name = query_table_name(query);
    struct statement *result = &query->result;
    if (query_accept(query, "like")) {
        const struct bigquery_table_reference other = query_table_name(query);
        const struct table *like = query_table(query, &other);
        result->columns = like == NULL ? result->columns : like->columns;
        result->layout = like == NULL ? result->layout : like->layout;
    } else {
        query_expect(query, "(");
        result->columns = read_columns(query, ")");
    }
    if (!query_ok(query)) {
        return;
    }
    struct field_error error;
    const struct bytes shown = bigquery_rest_name(query->state, &name);
    result->does_nothing = may_exist && exists(query, &name);
    if (!bigquery_check_columns(result->columns, &error)) {
        fail_for_columns(query, &error);
    } else if (bigquery_dataset_of(query->state, &name) == NULL) {
        query_fail(query, BIGQUERY_REASON_NOT_FOUND, "Not found: Dataset of ", shown);
    } else if (!may_exist && !replaces && exists(query, &name)) {
        query_fail(query, BIGQUERY_REASON_DUPLICATE, "Already Exists: Table ", shown);
    }
}
