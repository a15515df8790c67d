/* Stored rows: their keys, key sets and unique indexes. */
#include "models/spanner/state.h"

#include <stdalign.h>
#include <stddef.h>

/* A key of a unique index. Within a commit it may be used twice for a while. */
struct index_use {
    struct tree_node node;
    uint32_t count;
    uint8_t key[];
};

/* A row may be older than a column. */
const struct spanner_value *sp_cell(const struct spanner_list_value *cells,
                                    const struct column *column)
{
    return column->position < cells->values.count ? cells->values.items[column->position]
                                                  : &sp_null;
}

struct spanner_list_value *sp_key_of(struct spanner *model,
                                     const struct key_shape *shape,
                                     const struct spanner_list_value *cells)
{
    const void **parts = SP_NEW(model, const void *, shape->count);
    for (uint32_t i = 0; i < shape->count; i++) {
        parts[i] = sp_cell(cells, shape->columns[i]);
    }
    return sp_list(model, parts, shape->count);
}

/* --- key sets ---------------------------------------------------------------------------------- */

const struct spanner_list_value *sp_convert_key(struct spanner *model,
                                                const struct table *table,
                                                const struct spanner_list_value *key,
                                                bool is_whole)
{
    const uint32_t count = key->values.count;
    if (count > table->key.count || (is_whole && count < table->key.count)) {
        SP_FAIL(model,
                PORT_FAILED_PRECONDITION,
                "Wrong number of key parts for %.*s.",
                FORMAT_BYTES(table->name));
        return NULL;
    }
    const void **parts = SP_NEW(model, const void *, count);
    for (uint32_t i = 0; i < count; i++) {
        parts[i] = sp_convert(model, table->key.columns[i], key->values.items[i]);
        if (parts[i] == NULL) {
            return NULL;
        }
    }
    return sp_list(model, parts, count);
}

struct key_span sp_span_of_prefix(struct spanner *model, struct bytes prefix)
{
    return (struct key_span){prefix, scratch_join(&model->scratch, prefix, BYTES_LITERAL("\xff"))};
}

static bool span_of_key(struct spanner *model,
                        const struct table *table,
                        const struct spanner_list_value *key_or_null,
                        bool is_whole,
                        struct key_span *span)
{
    if (key_or_null == NULL) {
        return SP_FAIL(model, PORT_INVALID_ARGUMENT, "A key range needs a start and an end.");
    }
    const struct spanner_list_value *key = sp_convert_key(model, table, key_or_null, is_whole);
    if (key != NULL) {
        *span = sp_span_of_prefix(model, sp_encode_key(model, &table->key, key));
    }
    return key != NULL;
}

static bool span_of_range(struct spanner *model,
                          const struct table *table,
                          const struct spanner_key_range *range,
                          struct key_span *span)
{
    const bool has_start = range->start_closed != NULL;
    const bool has_end = range->end_closed != NULL;
    struct key_span first = {0};
    struct key_span last = {0};
    if (!span_of_key(
            model, table, has_start ? range->start_closed : range->start_open, false, &first) ||
        !span_of_key(model, table, has_end ? range->end_closed : range->end_open, false, &last)) {
        return false;
    }
    *span = (struct key_span){has_start ? first.start : first.end, has_end ? last.end : last.start};
    return true;
}

struct key_span *sp_spans_of(struct spanner *model,
                             const struct table *table,
                             const struct spanner_key_set *set,
                             uint32_t *count)
{
    struct key_span *spans =
        SP_NEW(model, struct key_span, (size_t)set->keys.count + set->ranges.count + 1);
    *count = 0;
    for (uint32_t i = 0; i < set->keys.count; i++) {
        if (!span_of_key(model, table, set->keys.items[i], true, &spans[(*count)++])) {
            return NULL;
        }
    }
    for (uint32_t i = 0; i < set->ranges.count; i++) {
        if (!span_of_range(model, table, set->ranges.items[i], &spans[(*count)++])) {
            return NULL;
        }
    }
    if (set->all) {
        spans[(*count)++] = sp_span_of_prefix(model, (struct bytes){0});
    }
    return spans;
}

struct row *
sp_next_row(const struct table *table, struct key_span span, const struct row *row_or_null)
{
    struct row *row = row_or_null == NULL ? tree_from(&table->rows, span.start)
                                          : tree_after(&table->rows, row_or_null->node.key);
    return row != NULL && bytes_compare(row->node.key, span.end) < 0 ? row : NULL;
}

/* --- storage ----------------------------------------------------------------------------------- */

struct row *
sp_make_row(struct spanner *model, struct bytes key, const struct spanner_list_value *cells)
{
    const size_t cells_at =
        (sizeof(struct row) + key.size + alignof(max_align_t) - 1) & ~(alignof(max_align_t) - 1);
    const size_t cells_size = port_clone_size(&spanner_list_value_message, cells);
    struct row *row = arena_take_recycled(model->env.world->arena, cells_at + cells_size);
    model->last_id++;
    *row = (struct row){.version = model->last_id, .block_size = cells_at + cells_size};
    row->node.key = (struct bytes){memcpy(row + 1, key.data, key.size), key.size};
    row->cells = port_clone_into(
        &spanner_list_value_message, cells, (uint8_t *)row + cells_at, cells_size, NULL);
    return row;
}

int sp_compare_rows(const void *a, const void *b)
{
    return bytes_compare(((const struct row *)a)->node.key, ((const struct row *)b)->node.key);
}

void sp_free_row(struct spanner *model, struct row *row_or_null)
{
    if (row_or_null != NULL) {
        arena_give_recycled(model->env.world->arena, row_or_null, row_or_null->block_size);
    }
}

bool sp_is_indexed(const struct row *row, const struct index *index)
{
    for (uint32_t i = 0; index->null_filtered && i < index->key.count; i++) {
        if (sp_cell(row->cells, index->key.columns[i])->has_null_value) {
            return false;
        }
    }
    return true;
}

void sp_count_in_index(struct spanner *model, struct index *index, const struct row *row, bool adds)
{
    if (!index->unique || !sp_is_indexed(row, index)) {
        return;
    }
    struct arena *arena = model->env.world->arena;
    const struct bytes key =
        sp_encode_key(model, &index->key, sp_key_of(model, &index->key, row->cells));
    struct index_use *use = tree_find(&index->uses, key);
    if (use == NULL) {
        CHECK(adds);
        use = arena_take_recycled(arena, sizeof(*use) + key.size);
        use->node.key = (struct bytes){memcpy(use->key, key.data, key.size), key.size};
        use->count = 1;
        tree_insert(&index->uses, &use->node);
    } else if (adds) {
        use->count++;
        model->collisions++;
    } else if (use->count > 1) {
        use->count--;
        model->collisions--;
    } else {
        tree_remove(&index->uses, &use->node);
        arena_give_recycled(arena, use, sizeof(*use) + key.size);
    }
}

static void set_present(struct spanner *model, struct table *table, struct row *row, bool present)
{
    (present ? tree_insert : tree_remove)(&table->rows, &row->node);
    for (struct index *index = table->indexes; index != NULL; index = index->next) {
        sp_count_in_index(model, index, row, present);
    }
}

void sp_swap_row(struct spanner *model,
                 struct table *table,
                 struct row *before_or_null,
                 struct row *after_or_null)
{
    if (before_or_null != NULL) {
        set_present(model, table, before_or_null, false);
    }
    if (after_or_null != NULL) {
        set_present(model, table, after_or_null, true);
    }
}
