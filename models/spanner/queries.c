/* The INFORMATION_SCHEMA queries that clients and sinks send before they write. They have joins, so they
 * are not run: one is recognised by its view and by one condition that it must contain. Of its other
 * conditions only the parameter @table_name is applied. */
#include "models/spanner/sql.h"

#include <inttypes.h>

enum field {
    FIELD_OPTION_VALUE = 0,
    FIELD_TABLE_SCHEMA,
    FIELD_TABLE_NAME,
    FIELD_COLUMN_NAME,
    FIELD_INDEX_NAME,
    FIELD_ORDINAL_POSITION,
    FIELD_SPANNER_TYPE,
    FIELD_COLUMN_ORDERING,
    FIELD_CELLS_MUTATED,
    FIELD_COUNT,
};

#define COLUMN_FIELDS (1u << FIELD_TABLE_SCHEMA | 1u << FIELD_TABLE_NAME | 1u << FIELD_COLUMN_NAME)

static const char *const field_names[FIELD_COUNT] = {"option_value",
                                                     "table_schema",
                                                     "table_name",
                                                     "column_name",
                                                     "index_name",
                                                     "ordinal_position",
                                                     "spanner_type",
                                                     "column_ordering",
                                                     "cells_mutated"};

struct query {
    struct spanner *model;
    struct column selected[FIELD_COUNT]; /* position is an enum field */
    uint32_t count;
    uint32_t fields;                              /* a bit for each that is selected */
    const struct spanner_value *row[FIELD_COUNT]; /* that emit takes its values from */
    struct result_rows rows;
};

struct view {
    const char *from;
    const char *conditions[2]; /* one of them must occur */
    uint32_t fields;
    void (*list)(struct query *query, const struct table *table); /* NULL: one row */
};

static void set(struct query *query, enum field field, struct bytes text)
{
    query->row[field] = sp_string(query->model, text);
}

static void emit(struct query *query)
{
    const void **cells = SP_NEW(query->model, const void *, query->count);
    for (uint32_t i = 0; i < query->count; i++) {
        cells[i] = query->row[query->selected[i].position];
    }
    sp_append_row(query->model, &query->rows, cells, query->count);
}

static void list_index_columns(struct query *query, const struct table *table)
{
    for (const struct index *index = table->indexes; index != NULL; index = index->next) {
        set(query, FIELD_INDEX_NAME, index->name);
        for (uint32_t i = 0; i < index->column_count; i++) {
            set(query, FIELD_COLUMN_NAME, index->columns[i]->name);
            emit(query);
        }
    }
}

static struct bytes spell_type(struct model_scratch *scratch, const struct column *column)
{
    const char *name = sp_type_name(column->type);
    if (column->length_max > 0) {
        return scratch_format(scratch, "%s(%" PRIu32 ")", name, column->length_max);
    }
    const bool has_length = column->type == SPANNER_STRING || column->type == SPANNER_BYTES;
    return scratch_join(scratch, bytes_of_text(name), bytes_of_text(has_length ? "(MAX)" : ""));
}

static void list_columns(struct query *query, const struct table *table)
{
    struct model_scratch *scratch = &query->model->scratch;
    struct column *const *columns = sp_columns_of(query->model, table);
    for (uint32_t i = 0; i < table->column_count; i++) {
        const struct column *column = columns[i];
        const struct bytes type = spell_type(scratch, column);
        set(query, FIELD_COLUMN_NAME, column->name);
        set(query,
            FIELD_SPANNER_TYPE,
            column->is_array ? scratch_format(scratch, "ARRAY<%.*s>", FORMAT_BYTES(type)) : type);
        set(query,
            FIELD_CELLS_MUTATED,
            scratch_format(scratch, "%" PRIu32, column->index_count + 1));
        emit(query);
    }
}

static void list_key_columns(struct query *query, const struct table *table)
{
    struct model_scratch *scratch = &query->model->scratch;
    for (uint32_t i = 0; i < table->key.count; i++) {
        set(query, FIELD_COLUMN_NAME, table->key.columns[i]->name);
        set(query, FIELD_ORDINAL_POSITION, scratch_format(scratch, "%" PRIu32, i + 1));
        set(query, FIELD_SPANNER_TYPE, spell_type(scratch, table->key.columns[i]));
        set(query, FIELD_COLUMN_ORDERING, bytes_of_text(table->key.descending[i] ? "DESC" : "ASC"));
        emit(query);
    }
}

/* As an outer join gives them: a table without key columns has one row of NULLs. */
static void list_tables(struct query *query, const struct table *table)
{
    list_key_columns(query, table);
    if (table->key.count == 0) {
        query->row[FIELD_COLUMN_NAME] = &sp_null;
        query->row[FIELD_ORDINAL_POSITION] = &sp_null;
        query->row[FIELD_SPANNER_TYPE] = &sp_null;
        emit(query);
    }
}

static const struct view views[] = {
    {"database_options",
     {"= 'database_dialect'", "= \"database_dialect\""},
     1u << FIELD_OPTION_VALUE,
     NULL},
    {"index_columns",
     {"! = 'primary_key'", "< > 'primary_key'"},
     COLUMN_FIELDS | 1u << FIELD_INDEX_NAME,
     list_index_columns},
    {"tables",
     {"index_name = 'primary_key'", "index_type = 'primary_key'"},
     COLUMN_FIELDS | 1u << FIELD_ORDINAL_POSITION | 1u << FIELD_SPANNER_TYPE,
     list_tables},
    {"index_columns",
     {"index_name = 'primary_key'", "index_type = 'primary_key'"},
     COLUMN_FIELDS | 1u << FIELD_COLUMN_ORDERING,
     list_key_columns},
    {"columns",
     {"count ( * ) as indices", "count ( 1 ) as indices"},
     COLUMN_FIELDS | 1u << FIELD_SPANNER_TYPE | 1u << FIELD_CELLS_MUTATED,
     list_columns},
};

static bool select_field(struct query *query, struct sql_tokens *tokens)
{
    (void)sql_accept(tokens, "( 1 + coalesce ( t . indices , 0 ) ) as"); /* Beam's cells_mutated */
    struct bytes name = sql_take(tokens);
    name = sql_accept(tokens, ".") ? sql_take(tokens) : name;
    for (uint32_t field = 0; field < FIELD_COUNT && query->count < FIELD_COUNT; field++) {
        if (spanner_names_equal(name, bytes_of_text(field_names[field]))) {
            const bool is_number = field == FIELD_ORDINAL_POSITION || field == FIELD_CELLS_MUTATED;
            query->selected[query->count++] = (struct column){
                .name = name,
                .position = field,
                .type = is_number ? SPANNER_INT64 : SPANNER_STRING,
            };
            query->fields |= 1u << field;
            return true;
        }
    }
    return false;
}

static bool has_condition(struct sql_tokens tokens, const struct view *view)
{
    while (!sql_accept(&tokens, view->conditions[0]) && !sql_accept(&tokens, view->conditions[1])) {
        if (sql_take(&tokens).size == 0) {
            return false;
        }
    }
    return true;
}

static const struct view *recognise(struct query *query, struct bytes sql)
{
    struct sql_tokens tokens = sql_tokens_of(sql);
    if (!sql_accept(&tokens, "select")) {
        return NULL;
    }
    do {
        if (!select_field(query, &tokens)) {
            return NULL;
        }
    } while (sql_accept(&tokens, ","));
    if (sql_accept(&tokens, "from ( select")) { /* the view of a subquery counts */
        while (!sql_accept(&tokens, "from information_schema .")) {
            if (sql_take(&tokens).size == 0) {
                return NULL;
            }
        }
    } else if (!sql_accept(&tokens, "from information_schema .")) {
        return NULL;
    }
    for (size_t i = 0; i < ARRAY_COUNT(views); i++) {
        struct sql_tokens rest = tokens;
        if (sql_accept(&rest, views[i].from) && has_condition(rest, &views[i])) {
            return &views[i];
        }
    }
    return NULL;
}

static bool is_wanted(const struct table *table, const struct spanner_struct *params_or_null)
{
    for (uint32_t i = 0; params_or_null != NULL && i < params_or_null->fields.count; i++) {
        const struct spanner_struct_fields_entry *param = params_or_null->fields.items[i];
        if (bytes_equal(param->key, BYTES_LITERAL("table_name")) && param->value != NULL) {
            return spanner_names_equal(table->name, param->value->string_value);
        }
    }
    return true;
}

static void run(struct query *query,
                const struct view *view,
                const struct tree *tables,
                const struct spanner_struct *params_or_null)
{
    if (view->list == NULL) {
        set(query, FIELD_OPTION_VALUE, BYTES_LITERAL("GOOGLE_STANDARD_SQL"));
        emit(query);
        return;
    }
    set(query, FIELD_TABLE_SCHEMA, BYTES_LITERAL(""));
    for (const struct table *table = tree_from(tables, (struct bytes){0}); table != NULL;
         table = tree_after(tables, table->node.key)) {
        if (is_wanted(table, params_or_null)) {
            set(query, FIELD_TABLE_NAME, table->name);
            view->list(query, table);
        }
    }
}

bool sql_run_known_query(struct sql_parser *parser, struct spanner_result_set *result)
{
    struct query *query = SP_NEW(parser->model, struct query, 1);
    query->model = parser->model;
    const struct view *view = recognise(query, parser->statement.text);
    if (view == NULL || (query->fields & ~view->fields) != 0) {
        return false;
    }
    run(query, view, &parser->database->tables, parser->statement.params_or_null);
    const struct column *columns[FIELD_COUNT];
    for (uint32_t i = 0; i < FIELD_COUNT; i++) {
        columns[i] = &query->selected[i];
    }
    sp_set_rows(parser->model, result, query->rows, columns, query->count);
    return true;
}
