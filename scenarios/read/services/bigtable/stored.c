#include "scenarios/read/services/stored.h"

#include "models/bigtable/readback.h"

static struct stored_value open_cell(struct text_pool *pool, struct bytes value)
{
    return (struct stored_value){.kind = STORED_CELL, .body = stored_counter_text(pool, value)};
}

const struct stored_form stored_bigtable = {
    .service = &served_bigtable,
    .store = STORE_TABLE,
    .open = open_cell,
    .read_rows_or_null = bigtable_read_back,
    .name_prefix_or_null = "rows/",
};
