#include "scenarios/read/records/terms.h"

const char *record_terms_read(struct text_pool *pool, json_t *hello, struct record_terms *terms)
{
    const char *key = json_string_value(json_object_get(hello, "key"));
    json_t *added = json_object_get(hello, "added");
    struct field_name *names = text_memory(pool, json_array_size(added) + 1, sizeof(*names));
    *terms = (struct record_terms){
        .added = {names, json_array_size(added)},
        .declares_decoder = json_is_true(json_object_get(hello, "decodes")),
        .declares_reader = json_is_true(json_object_get(hello, "reads")),
    };
    if (key == NULL || key[0] == '\0') {
        return "it names no key field";
    }
    if (!keys_parse_names(pool, key, &terms->key) || terms->key.count > KEY_FIELDS_MAX) {
        return text_format(
            pool, "key \"%s\"; allowed: up to 8 of FIELD[=STORED_NAME], separated by commas", key);
    }
    for (size_t i = 0; i < terms->added.count; i++) {
        const char *name = json_string_value(json_array_get(added, i));
        if (name == NULL) {
            return "the fields that it adds must be names";
        }
        names[i].name = text_copy(pool, bytes_of_text(name));
        names[i].stored_name = names[i].name;
    }
    return NULL;
}
