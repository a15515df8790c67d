#include "sim/judge/decode/pool_index.h"

#include "sinks/base/map.h"

#include <string.h>

struct pool_index {
    struct allocator allocator;
    struct map map;
};

_Static_assert(sizeof(void *) <= sizeof(uint64_t), "a value of the map holds a pointer");

static void *take(void *pool, size_t size)
{
    return text_memory(pool, size, 1);
}

static void leave(void *, void *, size_t)
{
}

struct pool_index *pool_index_create(struct text_pool *pool)
{
    struct pool_index *index = text_memory(pool, 1, sizeof(*index));
    index->allocator = (struct allocator){pool, take, leave};
    map_init(&index->map, &index->allocator);
    return index;
}

void *pool_index_find_or_null(const struct pool_index *index, struct bytes key)
{
    uint64_t value = 0;
    void *thing = NULL;
    if (map_get(&index->map, key, &value)) {
        memcpy(&thing, &value, sizeof(thing));
    }
    return thing;
}

void *pool_index_at(struct pool_index *index, struct bytes key, size_t size)
{
    void *thing = pool_index_find_or_null(index, key);
    if (thing == NULL) {
        uint64_t value = 0;
        thing = take(index->allocator.context, size);
        memcpy(&value, &thing, sizeof(thing));
        const enum err err = map_set(&index->map, key, value);
        CHECK(err == ERR_OK);
    }
    return thing;
}
