#include "scenarios/read/services/stored.h"

#include <inttypes.h>

const struct stored_form *const stored_forms[SERVED_COUNT] = {
#define SERVED(name) &stored_##name,
#include "scenarios/read/services/services.def"
};

struct stored_value stored_open_row(struct text_pool *pool, struct bytes value)
{
    (void)pool;
    return (struct stored_value){.kind = STORED_ROW, .body = value};
}

static bool is_write(const struct model_effect *effect)
{
    return effect->kind == WORLD_CREATED || effect->kind == WORLD_REPLACED;
}

enum stored_event stored_read_row_effect(struct text_pool *pool,
                                         const struct model_effect *effect,
                                         struct bytes value,
                                         struct stored_place *place)
{
    (void)pool;
    (void)value;
    (void)place;
    if (effect->kind == WORLD_REMOVED || effect->kind == WORLD_HIDDEN) {
        return STORED_REMOVED;
    }
    return is_write(effect) ? STORED_WRITTEN : STORED_UNCHANGED;
}

enum stored_event stored_read_message_effect(struct text_pool *pool,
                                             const struct model_effect *effect,
                                             struct bytes value,
                                             struct stored_place *place)
{
    (void)value;
    if (effect->request_or_null == NULL || effect->request_or_null->request == 0) {
        return STORED_UNCHANGED;
    }
    place->family = bytes_of_text(text_format(pool, "%" PRIu32, effect->generation));
    return is_write(effect) ? STORED_WRITTEN : STORED_UNCHANGED;
}

void stored_add_text(struct buffer *items, const char *name, struct bytes text)
{
    if (text.size > 0) {
        *BUFFER_ADD(items, struct stored_item) = (struct stored_item){name, text, STORED_TEXT};
    }
}

void stored_add_attribute(struct buffer *items,
                          struct text_pool *pool,
                          struct bytes name,
                          struct bytes value)
{
    const char *field = text_format(pool, "@attributes.%s", text_copy(pool, name));
    *BUFFER_ADD(items, struct stored_item) = (struct stored_item){field, value, STORED_WRAPPED};
}

struct stored_value stored_finish(struct text_pool *pool,
                                  struct buffer *items,
                                  enum stored_body kind,
                                  struct bytes body)
{
    const uint32_t count = BUFFER_COUNT(items, struct stored_item);
    struct stored_item *kept = text_memory(pool, count, sizeof(*kept));
    for (uint32_t i = 0; i < count; i++) {
        kept[i] = *BUFFER_AT(items, struct stored_item, i);
    }
    buffer_fini(items);
    return (struct stored_value){kind, kept, count, body};
}

struct bytes stored_counter_text(struct text_pool *pool, struct bytes value)
{
    if (value.size != sizeof(uint64_t) || (value.data[0] != 0 && value.data[0] != 0xff)) {
        return value;
    }
    uint64_t number = 0;
    for (size_t at = 0; at < value.size; at++) {
        number = number << 8 | value.data[at];
    }
    return bytes_of_text(text_format(pool, "%" PRId64, (int64_t)number));
}
