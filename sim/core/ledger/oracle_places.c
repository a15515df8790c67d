#include "sim/core/ledger/oracle_places.h"

static uint64_t key_of(record_id record, uint32_t resource)
{
    return (uint64_t)record << 32 | resource;
}

void places_init(struct oracle_places *places, struct arena *arena, uint32_t record_count)
{
    *places = (struct oracle_places){
        .records = arena_take_zeroed(arena, record_count * sizeof(*places->records) + 1)};
}

bool places_take(struct oracle_places *places, record_id record, uint32_t resource)
{
    struct places_of_record *own = &places->records[record - 1];
    if (own->count == 0) {
        return false;
    }
    if (own->last == resource) {
        own->last = 0;
    } else if (oracle_table_find(&places->others, key_of(record, resource)) != NULL) {
        oracle_table_drop(&places->others, key_of(record, resource));
    } else {
        return false;
    }
    own->count--;
    return true;
}

void places_add(struct oracle_places *places,
                struct arena *arena,
                record_id record,
                uint32_t resource)
{
    struct places_of_record *own = &places->records[record - 1];
    (void)places_take(places, record, resource);
    if (own->last != 0) {
        (void)oracle_table_at(&places->others, arena, key_of(record, own->last), sizeof(void *));
    }
    *own = (struct places_of_record){.count = own->count + 1, .last = resource};
}
