/* Creating and dropping tables within a transaction (PG-14). The tree of tables has the newest table of
 * each name, whether or not its transaction has ended. */
#include "models/clause_probe.h"
#include "models/postgres/state.h"

struct pg_table *
pg_find_table(struct postgres *model, const struct pg_transaction *transaction, struct bytes name)
{
    struct pg_table *table = tree_find(&model->tables, name);
    if (table != NULL && table->defined_by == transaction) {
        return table->is_dropped ? NULL : table;
    }
    while (table != NULL && table->is_new) {
        table = table->replaced_or_null;
    }
    return table;
}

void pg_await_table(struct postgres *model, struct pg_transaction *transaction, struct bytes name)
{
    const struct pg_table *table = tree_find(&model->tables, name);
    if (table != NULL && table->defined_by != NULL && table->defined_by != transaction) {
        pg_wait_for(model, transaction, table->defined_by);
    }
}

void pg_add_table(struct postgres *model,
                  struct pg_transaction *transaction,
                  struct pg_table *table)
{
    table->replaced_or_null = tree_find(&model->tables, table->node.key);
    if (table->replaced_or_null != NULL) {
        tree_remove(&model->tables, &table->replaced_or_null->node);
    }
    table->number = model->table_count++;
    table->defined_by = transaction;
    table->is_new = true;
    tree_insert(&model->tables, &table->node);
    pg_add_change(
        model, transaction, (struct pg_change){.kind = PG_CHANGE_CREATE_TABLE, .table = table});
}

/* Deleting the rows waits for their writers, and tells the journal at the commit. */
void pg_drop_table(struct postgres *model,
                   struct pg_transaction *transaction,
                   struct pg_table *table)
{
    for (struct pg_row *row = pg_next_row(table, NULL); row != NULL && pg_ok(&model->work);
         row = pg_next_row(table, row)) {
        pg_replace(model, transaction, row, NULL);
    }
    if (pg_ok(&model->work)) {
        table->defined_by = transaction;
        table->is_dropped = true;
        pg_add_change(
            model, transaction, (struct pg_change){.kind = PG_CHANGE_DROP_TABLE, .table = table});
    }
}

void pg_undo_definition(struct postgres *model, const struct pg_change *change)
{
    CLAUSE_APPLIES("PG-14");
    struct pg_table *table = change->table;
    model->has_released = true;
    if (change->kind == PG_CHANGE_CREATE_TABLE) {
        tree_remove(&model->tables, &table->node);
        if (table->replaced_or_null != NULL) {
            tree_insert(&model->tables, &table->replaced_or_null->node);
        }
    } else if (change->kind == PG_CHANGE_DROP_TABLE) {
        table->is_dropped = false;
        table->defined_by = table->is_new ? table->defined_by : NULL;
    } else {
        struct pg_index **place = &table->indexes;
        while (*place != change->index_or_null) {
            place = &(*place)->next;
        }
        *place = (*place)->next;
    }
}

void pg_publish_definition(struct postgres *model, const struct pg_change *change)
{
    struct pg_table *table = change->table;
    model->has_released = true;
    if (change->kind == PG_CHANGE_CREATE_INDEX) {
        return;
    }
    if (table->is_dropped && tree_find(&model->tables, table->node.key) == table) {
        tree_remove(&model->tables, &table->node);
    }
    table->defined_by = NULL;
    table->replaced_or_null = NULL;
    table->is_new = false;
}
