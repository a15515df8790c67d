#include "models/storage/content.h"

void content_release(struct arena *arena, struct content *content)
{
    if (content->capacity > 0) {
        arena_give_recycled(arena, content->data, content->capacity);
    }
    *content = (struct content){0};
}

/* Doubles, so that all of an upload is copied a few times at most. */
void content_add(struct arena *arena, struct content *content, struct bytes more)
{
    const size_t needed = content->size + more.size;
    if (needed > content->capacity) {
        struct content grown = {.size = content->size, .capacity = 2 * content->capacity};
        grown.capacity = grown.capacity < needed ? needed : grown.capacity;
        grown.data = arena_take_recycled(arena, grown.capacity);
        if (content->size > 0) {
            memcpy(grown.data, content->data, content->size);
        }
        content_release(arena, content);
        *content = grown;
    }
    if (more.size > 0) {
        memcpy(content->data + content->size, more.data, more.size);
    }
    content->size = needed;
}

struct bytes content_news(const struct content *content, uint64_t offset, struct bytes chunk)
{
    CHECK(offset <= content->size);
    const size_t stored = content->size - (size_t)offset;
    return stored < chunk.size ? (struct bytes){chunk.data + stored, chunk.size - stored}
                               : (struct bytes){0};
}

struct bytes content_whole_units(const struct content *content, struct bytes more, size_t unit)
{
    const size_t rest = (content->size + more.size) % unit;
    more.size -= rest < more.size ? rest : more.size;
    return more;
}
