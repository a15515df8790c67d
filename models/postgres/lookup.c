/* The search for rows that SELECT, UPDATE and DELETE share. A condition that names keys, with =, IN or
 * an OR of such terms, costs time in proportion to those keys and not to the table. */
#include "models/postgres/sql.h"

/* The value that a column must have for the condition to hold, or NULL. */
static const struct pg_expression *required_value(const struct pg_expression *condition,
                                                  uint32_t position)
{
    for (uint32_t i = 0; i < (condition->op == PG_AND ? condition->count : 1); i++) {
        const struct pg_expression *term =
            condition->op == PG_AND ? condition->operands[i] : condition;
        if (term->op == PG_COMPARE && term->detail == PG_EQUAL &&
            term->operands[0]->op == PG_COLUMN && term->operands[0]->detail == position &&
            !term->operands[1]->reads_row) {
            return term->operands[1];
        }
    }
    return NULL;
}

/* The list of values that a column must be in for the condition to hold, or NULL. */
static const struct pg_expression *required_list(const struct pg_expression *condition,
                                                 uint32_t position)
{
    for (uint32_t i = 0; i < (condition->op == PG_AND ? condition->count : 1); i++) {
        const struct pg_expression *term =
            condition->op == PG_AND ? condition->operands[i] : condition;
        if (term->set_or_null != NULL && term->operands[0]->op == PG_COLUMN &&
            term->operands[0]->detail == position) {
            return term;
        }
    }
    return NULL;
}

/* An index whose whole key the condition gives, with at most one list. NULL if there is none. */
static const struct pg_index *choose_index(const struct pg_table *table,
                                           const struct pg_expression *condition)
{
    for (const struct pg_index *index = table->indexes; index != NULL; index = index->next) {
        uint32_t values = 0;
        uint32_t lists = 0;
        for (uint32_t i = 0; i < index->count; i++) {
            const bool has_value = required_value(condition, index->positions[i]) != NULL;
            values += has_value;
            lists += !has_value && required_list(condition, index->positions[i]) != NULL;
        }
        if (values + lists == index->count && lists <= 1) {
            return index;
        }
    }
    return NULL;
}

static void consider(struct pg_statement *statement,
                     const struct pg_expression *condition_or_null,
                     struct pg_row *row_or_null)
{
    const struct pg_value *cells =
        row_or_null == NULL ? NULL : pg_visible(row_or_null, statement->transaction);
    if ((row_or_null == NULL || cells != NULL) && pg_holds(statement, condition_or_null, cells)) {
        struct model_scratch *scratch = &statement->work->scratch;
        struct pg_match *match = scratch_take(scratch, sizeof(*match));
        *match = (struct pg_match){row_or_null, cells, statement, NULL};
        statement->matches = scratch_grow(scratch, statement->matches, statement->match_count);
        statement->matches[statement->match_count++] = match;
    }
}

/* `matched` has the rows that an earlier key or term has found. */
static void find_by_index(struct pg_statement *statement,
                          const struct pg_expression *condition,
                          struct tree *matched)
{
    struct model_scratch *scratch = &statement->work->scratch;
    const struct pg_table *table = statement->table_or_null;
    const struct pg_index *index = choose_index(table, condition);
    struct pg_value *cells = SCRATCH_NEW(scratch, struct pg_value, table->column_count);
    const struct pg_expression *list = NULL;
    for (uint32_t i = 0; i < index->count; i++) {
        const struct pg_expression *value = required_value(condition, index->positions[i]);
        if (value != NULL) {
            cells[index->positions[i]] = pg_evaluate(statement, value, NULL);
        } else {
            list = required_list(condition, index->positions[i]);
        }
    }
    for (uint32_t i = 1; i < (list == NULL ? 2 : list->count); i++) {
        if (list != NULL) {
            cells[list->operands[0]->detail] = pg_evaluate(statement, list->operands[i], NULL);
        }
        const struct bytes key = pg_key_of(statement->model, table, index, cells);
        for (const struct pg_entry *entry = pg_next_entry(index, key, NULL); entry != NULL;
             entry = pg_next_entry(index, key, entry)) {
            const uint32_t count = statement->match_count;
            if (tree_find(matched, entry->row->node.key) == NULL) {
                consider(statement, condition, entry->row);
            }
            if (statement->match_count > count) {
                struct tree_node *node = SCRATCH_NEW(scratch, struct tree_node, 1);
                node->key = entry->row->node.key;
                tree_insert(matched, node);
            }
        }
    }
}

/* False if a term has no index, and nothing was searched. */
static bool find_by_terms(struct pg_statement *statement, const struct pg_expression *condition)
{
    const bool is_or = condition->op == PG_OR;
    const uint32_t count = is_or ? condition->count : 1;
    for (uint32_t i = 0; i < count; i++) {
        if (choose_index(statement->table_or_null, is_or ? condition->operands[i] : condition) ==
            NULL) {
            return false;
        }
    }
    struct tree matched = {0};
    for (uint32_t i = 0; i < count; i++) {
        find_by_index(statement, is_or ? condition->operands[i] : condition, &matched);
    }
    return true;
}

void pg_find_rows(struct pg_statement *statement, const struct pg_expression *condition_or_null)
{
    const struct pg_table *table = statement->table_or_null;
    if (table == NULL) {
        consider(statement, condition_or_null, NULL);
        return;
    }
    statement->transaction->tables_read |= UINT64_C(1) << table->number % 64;
    if (condition_or_null != NULL && find_by_terms(statement, condition_or_null)) {
        return;
    }
    for (struct pg_row *row = pg_next_row(table, NULL); row != NULL;
         row = pg_next_row(table, row)) {
        consider(statement, condition_or_null, row);
    }
}
