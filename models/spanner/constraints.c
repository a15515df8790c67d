/* What a schema adds to a row and demands of it: defaults and generated columns (SP-40), CHECK
 * constraints (SP-14) and foreign keys (SP-41). */
#include "models/spanner/sql.h"

bool sp_is_key(const struct table *table, const struct column *column)
{
    for (uint32_t i = 0; i < table->key.count; i++) {
        if (table->key.columns[i] == column) {
            return true;
        }
    }
    return false;
}

bool sp_compute(struct spanner *model,
                const struct column *column,
                const void **cells,
                uint32_t count)
{
    CLAUSE_APPLIES("SP-40");
    const struct spanner_value *value =
        sql_evaluate(model, column->computed, &(struct spanner_list_value){{cells, count}});
    cells[column->position] = value == NULL ? NULL : sp_accept(model, column, value);
    return cells[column->position] != NULL;
}

bool sp_compute_row(struct spanner *model,
                    const struct table *table,
                    const uint32_t *given,
                    const void **cells,
                    enum computed_part part)
{
    if (!table->has_computed_columns) {
        return true;
    }
    struct column *const *columns = sp_columns_of(model, table);
    for (uint32_t generated = 0; generated < 2; generated++) {
        for (uint32_t i = 0; i < table->column_count; i++) {
            const struct column *column = columns[i];
            const bool is_due = column->computed != NULL && given[i] == 0 &&
                                column->is_generated == generated &&
                                sp_is_key(table, column) == (part == COMPUTE_KEY) &&
                                (generated || part != COMPUTE_UPDATED_ROW);
            if (is_due && !sp_compute(model, column, cells, table->column_count)) {
                return false;
            }
        }
    }
    return true;
}

/* --- checks ------------------------------------------------------------------------------------ */

static bool
holds(struct spanner *model, const struct constraint *check, const struct spanner_list_value *cells)
{
    const struct spanner_value *value = sql_evaluate(model, check->condition, cells);
    return value != NULL && (value->has_null_value || value->bool_value ||
                             SP_FAIL(model,
                                     PORT_OUT_OF_RANGE,
                                     "Check constraint `%.*s`.`%.*s` is violated.",
                                     FORMAT_BYTES(check->table->name),
                                     FORMAT_BYTES(check->name)));
}

bool sp_check_row(struct spanner *model,
                  const struct table *table,
                  const struct spanner_list_value *cells)
{
    for (const struct constraint *check = table->constraints; check != NULL; check = check->next) {
        if (check->condition != NULL && !holds(model, check, cells)) {
            return false;
        }
    }
    return true;
}

/* --- foreign keys ------------------------------------------------------------------------------ */

static bool has_null(const struct spanner_list_value *key)
{
    for (uint32_t i = 0; i < key->values.count; i++) {
        if (((const struct spanner_value *)key->values.items[i])->has_null_value) {
            return true;
        }
    }
    return false;
}

/* The next row whose columns have these values. It is a scan unless they begin the primary key. */
static struct row *next_with(struct spanner *model,
                             const struct table *table,
                             const struct key_shape *columns,
                             const struct spanner_list_value *values,
                             const struct row *row_or_null)
{
    uint32_t shared = 0;
    while (shared < columns->count && shared < table->key.count &&
           columns->columns[shared] == table->key.columns[shared]) {
        shared++;
    }
    const struct spanner_list_value prefix = {{values->values.items, shared}};
    const struct key_span span =
        sp_span_of_prefix(model, sp_encode_key(model, &table->key, &prefix));
    for (struct row *row = sp_next_row(table, span, row_or_null); row != NULL;
         row = sp_next_row(table, span, row)) {
        uint32_t same = shared;
        while (same < columns->count && port_equal(&spanner_value_message,
                                                   sp_cell(row->cells, columns->columns[same]),
                                                   values->values.items[same])) {
            same++;
        }
        if (same == columns->count) {
            return row;
        }
    }
    return NULL;
}

struct row *sp_next_referrer(struct spanner *model,
                             const struct constraint *key,
                             const struct row *target,
                             const struct row *row_or_null)
{
    const struct spanner_list_value *values = sp_key_of(model, &key->target_columns, target->cells);
    return has_null(values) ? NULL
                            : next_with(model, key->table, &key->columns, values, row_or_null);
}

static bool finds_target(struct spanner *model, const struct constraint *key, const struct row *row)
{
    const struct spanner_list_value *values = sp_key_of(model, &key->columns, row->cells);
    CLAUSE_APPLIES("SP-41");
    return has_null(values) ||
           next_with(model, key->target, &key->target_columns, values, NULL) != NULL ||
           SP_FAIL(model,
                   PORT_FAILED_PRECONDITION,
                   "Foreign key constraint `%.*s` is violated on table `%.*s`: the referenced row "
                   "of `%.*s` is missing.",
                   FORMAT_BYTES(key->name),
                   FORMAT_BYTES(key->table->name),
                   FORMAT_BYTES(key->target->name));
}

bool sp_check_references(struct spanner *model, const struct change *change)
{
    const struct table *table = change->table;
    for (const struct constraint *key = table->constraints; key != NULL && change->after != NULL;
         key = key->next) {
        if (key->target != NULL &&
            tree_find(&table->rows, change->after->node.key) == change->after &&
            !finds_target(model, key, change->after)) {
            return false;
        }
    }
    for (const struct constraint *key = table->referrers; key != NULL && change->before != NULL;
         key = key->next_referrer) {
        const struct row *referrer = sp_next_referrer(model, key, change->before, NULL);
        if (referrer != NULL && !finds_target(model, key, referrer)) {
            return false;
        }
    }
    return true;
}

bool sp_check_stored_rows(struct spanner *model, const struct constraint *constraint)
{
    const struct tree *rows = &constraint->table->rows;
    for (const struct row *row = tree_from(rows, (struct bytes){0}); row != NULL;
         row = tree_after(rows, row->node.key)) {
        if (!(constraint->condition != NULL
                  ? holds(model, constraint, row->cells)
                  : constraint->target == NULL || finds_target(model, constraint, row))) {
            return false;
        }
    }
    return true;
}
