#include "scenarios/read/records/row_key.h"

#include <string.h>

struct field_names
row_key_names(const struct hosted_type *type, struct hosted_field key, struct field_name *names)
{
    const size_t count = strcmp(key.name, type->key.name) == 0 ? type->terms.key.count : 1;
    names[0] = (struct field_name){key.name, key.stored_name};
    for (size_t i = 1; i < count; i++) {
        names[i] = type->terms.key.items[i];
    }
    return (struct field_names){names, count};
}

/* False if one is missing, null or empty. */
static bool
key_texts(struct text_pool *pool, struct bytes row, struct field_names key, struct bytes *texts)
{
    bool is_whole = true;
    for (size_t i = 0; i < key.count; i++) {
        texts[i] = service_json_key(pool, row, key.items[i].name);
        is_whole = is_whole && texts[i].size > 0;
    }
    return is_whole;
}

struct bytes row_key_text(struct text_pool *pool,
                          const struct hosted_type *type,
                          struct bytes row,
                          struct hosted_field key)
{
    struct field_name room[KEY_FIELDS_MAX];
    struct bytes texts[KEY_FIELDS_MAX];
    const struct field_names names = row_key_names(type, key, room);
    return key_texts(pool, row, names, texts) ? keys_join(pool, texts, names.count)
                                              : ((struct bytes){0});
}
