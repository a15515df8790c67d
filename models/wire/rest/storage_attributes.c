#include "models/wire/rest/storage_attributes.h"

#include "models/wire/json_text.h"

#include <stdlib.h>

static void set_default(json_t *attributes, const char *name, struct bytes text)
{
    if (text.size > 0 && json_object_get(attributes, name) == NULL) {
        (void)json_object_set_new(
            attributes, name, json_stringn((const char *)text.data, text.size));
    }
}

struct bytes storage_attributes_of(struct text_pool *scratch,
                                   json_t *resource_or_null,
                                   struct bytes content_type,
                                   struct bytes content_encoding)
{
    static const char *const names[] = {"cacheControl",
                                        "contentDisposition",
                                        "contentEncoding",
                                        "contentLanguage",
                                        "contentType",
                                        "customTime",
                                        "storageClass"};
    json_t *attributes = json_object();
    for (size_t i = 0; i < ARRAY_COUNT(names); i++) {
        set_default(
            attributes, names[i], json_string_bytes(json_object_get(resource_or_null, names[i])));
    }
    set_default(attributes, "contentType", content_type);
    set_default(attributes, "contentEncoding", content_encoding);

    /* Custom metadata is text. Clients may send numbers, and null for none. */
    json_t *metadata = json_object();
    const char *key = NULL;
    json_t *value = NULL;
    json_object_foreach(json_object_get(resource_or_null, "metadata"), key, value)
    {
        char *text = json_dumps(value, JSON_ENCODE_ANY | JSON_COMPACT);
        if (!json_is_null(value)) {
            (void)json_object_set_new(
                metadata, key, json_is_string(value) ? json_incref(value) : json_string(text));
        }
        free(text);
    }
    if (json_object_size(metadata) > 0) {
        (void)json_object_set(attributes, "metadata", metadata);
    }
    json_decref(metadata);

    char *text = json_object_size(attributes) == 0 ? NULL : json_dumps(attributes, JSON_COMPACT);
    const char *copy = text_format(scratch, "%s", text == NULL ? "" : text);
    free(text);
    json_decref(attributes);
    return bytes_of_text(copy);
}

static json_t *parse_or_null(struct bytes attributes)
{
    return attributes.size == 0
               ? NULL
               : json_loadb((const char *)attributes.data, attributes.size, 0, NULL);
}

const char *storage_attribute(struct text_pool *scratch,
                              struct bytes attributes,
                              const char *name,
                              const char *fallback)
{
    json_t *json = parse_or_null(attributes);
    const struct bytes value = json_string_bytes(json_object_get(json, name));
    bool fits = value.size > 0;
    for (size_t i = 0; i < value.size; i++) {
        fits &= value.data[i] >= ' ';
    }
    const char *text = fits ? text_copy(scratch, value) : fallback;
    json_decref(json);
    return text;
}

void storage_attributes_add(json_t *resource, struct bytes attributes)
{
    json_t *json = parse_or_null(attributes);
    if (json != NULL) {
        (void)json_object_update(resource, json);
    }
    json_decref(json);
}
