#include "scenarios/read/contracts/setting_changes.h"

static const char *member(struct text_pool *pool, json_t *object, const char *key)
{
    return text_copy(pool, json_string_bytes(json_object_get(object, key)));
}

const char *setting_changes_read(struct text_pool *pool, json_t *hello, struct hosted_type *type)
{
    json_t *list = json_object_get(hello, "remedies");
    struct setting_change *changes = text_memory(pool, json_array_size(list) + 1, sizeof(*changes));
    for (size_t i = 0; i < json_array_size(list); i++) {
        json_t *item = json_array_get(list, i);
        changes[i] = (struct setting_change){member(pool, item, "text"),
                                             member(pool, item, "option"),
                                             member(pool, item, "findings")};
    }
    type->declared.has_settings = list != NULL;
    type->declared.remedies = changes;
    type->declared.remedy_count = (uint32_t)json_array_size(list);
    return NULL;
}
