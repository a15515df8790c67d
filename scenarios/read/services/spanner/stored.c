#include "scenarios/read/services/stored.h"

#include "models/spanner/readback.h"
#include "sinks/port/spanner.h"

/* The model reports a whole row as a mutation. */
static struct stored_value open_row(struct text_pool *pool, struct bytes value)
{
    const struct spanner_mutation *row = service_parse(pool, &spanner_mutation_message, value);
    const uint32_t count = row == NULL || row->replace == NULL ? 0 : row->replace->columns.count;
    struct buffer items = {0};
    for (uint32_t i = 0; i < count; i++) {
        struct text_pool scratch = {0};
        const char *column = text_copy(pool, row->replace->columns.items[i]);
        const struct bytes json = served_spanner.record_field(&scratch, value, column).data;
        *BUFFER_ADD(&items, struct stored_item) = (struct stored_item){
            column, {(const uint8_t *)text_copy(pool, json), json.size}, STORED_JSON};
        text_pool_fini(&scratch);
    }
    return stored_finish(pool, &items, STORED_ITEMS, (struct bytes){0});
}

/* An effect has only the columns that its write changed. */
static enum stored_event read_effect(struct text_pool *pool,
                                     const struct model_effect *effect,
                                     struct bytes value,
                                     struct stored_place *place)
{
    const enum stored_event event = stored_read_row_effect(pool, effect, value, place);
    return event == STORED_REMOVED ? event : STORED_UNCHANGED;
}

const struct stored_form stored_spanner = {
    .service = &served_spanner,
    .store = STORE_TABLE,
    .open = open_row,
    .read_effect_or_null = read_effect,
    .read_rows_or_null = spanner_read_back,
};
