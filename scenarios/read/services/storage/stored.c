#include "scenarios/read/services/stored.h"

static struct stored_value open_object(struct text_pool *pool, struct bytes value)
{
    (void)pool;
    return (struct stored_value){.kind = STORED_PAYLOAD, .body = value};
}

const struct stored_form stored_storage = {
    .service = &served_storage,
    .store = STORE_BUCKET,
    .open = open_object,
    .name_prefix_or_null = "",
};
