#include "sim/judge/final/state.h"

#include "sim/judge/learned/areas.h"

void final_state_add_unmarked(struct text_pool *pool,
                              struct copy **list,
                              const struct holding *holding,
                              uint32_t part_index)
{
    if (holding->request != 0 && !holding->is_hidden) {
        *list = POOL_NEW(pool,
                         struct copy,
                         .next = *list,
                         .holding = holding,
                         .part_index = part_index,
                         .part = holding->parts.items[part_index]);
    }
}

void final_state_add_example(struct text_pool *pool, struct copy **list, const struct copy *row)
{
    if (row->effect_or_null != NULL && row->effect_or_null->selection == SELECTION_OF_EXAMPLES) {
        *list = POOL_NEW(pool,
                         struct copy,
                         .next = *list,
                         .holding = row->holding,
                         .part_index = row->part_index,
                         .part = row->part,
                         .is_example = true);
    }
}

struct final_state *final_state_read(const struct reference *reference, struct holdings *run)
{
    struct copy **rows =
        text_memory(&run->pool, (size_t)run->message_count + 1, sizeof(struct copy *));
    struct final_state *state = POOL_NEW(&run->pool, struct final_state, .run = run, .rows = rows);
    for (const struct holding *holding = run->first_or_null; holding != NULL;
         holding = holding->next) {
        for (uint32_t i = 0; i < holding->parts.count; i++) {
            struct copy *rest = reference_copies(reference, run, holding, i);
            if (rest == NULL) {
                final_state_add_unmarked(&run->pool, &state->unmarked, holding, i);
            }
            while (rest != NULL) {
                struct copy *row = rest;
                rest = row->next;
                areas_place(reference, run->messages[row->record].sample, row);
                final_state_add_example(&run->pool, &state->unmarked, row);
                row->next = rows[row->record];
                rows[row->record] = row;
            }
        }
    }
    return state;
}

const struct copy *
final_state_row(const struct final_state *state, record_id record, const struct effect *effect)
{
    const struct copy *row = record <= state->run->message_count ? state->rows[record] : NULL;
    while (row != NULL && (row->effect_or_null != effect || row->is_shared)) {
        row = row->next;
    }
    return row;
}

uint32_t final_state_count(const struct copy *rows, const struct effect *effect)
{
    uint32_t count = 0;
    for (const struct copy *row = rows; row != NULL; row = row->next) {
        count += row->effect_or_null == effect && !row->holding->is_gone;
    }
    return count;
}

bool final_state_has_kind(const struct reference *reference,
                          const struct copy *rows,
                          const struct effect_kind *kind)
{
    while (rows != NULL && (rows->holding->is_gone || reference_kind(reference, rows) != kind)) {
        rows = rows->next;
    }
    return rows != NULL;
}
