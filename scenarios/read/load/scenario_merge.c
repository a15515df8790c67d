/* JSON Merge Patch for scenarios. The helpers return false when memory runs out. */
#include "scenarios/read/load/scenario_merge.h"

#include <stdio.h>

/* A patch that itself gives both units keeps both, so that the reader reports the conflict. */
static void remove_other_unit(json_t *target, json_t *patch, const char *key)
{
    char other[READER_PATH_SIZE];
    const size_t size = strlen(key);
    if (size < 3 || size >= sizeof other ||
        (strcmp(key + size - 3, "_ms") != 0 && strcmp(key + size - 3, "_ns") != 0)) {
        return;
    }
    memcpy(other, key, size + 1);
    other[size - 2] = key[size - 2] == 'm' ? 'n' : 'm';
    if (json_object_get(patch, other) == NULL) {
        (void)json_object_del(target, other);
    }
}

/* NOLINTNEXTLINE(misc-no-recursion): the parser limits the depth */
static bool merge_member(json_t *target, const char *key, json_t *patch)
{
    if (json_is_null(patch)) {
        (void)json_object_del(target, key);
        return true;
    }
    if (!json_is_object(patch)) {
        return json_object_set_new(target, key, json_deep_copy(patch)) == 0;
    }
    bool ok = json_is_object(json_object_get(target, key)) ||
              json_object_set_new(target, key, json_object()) == 0;
    json_t *member = json_object_get(target, key);
    const char *name = NULL;
    json_t *value = NULL;
    json_object_foreach(patch, name, value)
    {
        remove_other_unit(member, patch, name);
        ok = ok && merge_member(member, name, value);
    }
    return ok;
}

/* The size of the list if it has no model of that type. */
static size_t model_index(json_t *models, const char *type)
{
    for (size_t i = 0; i < json_array_size(models); i++) {
        const char *name = json_string_value(json_object_get(json_array_get(models, i), "type"));
        if (name != NULL && strcmp(name, type) == 0) {
            return i;
        }
    }
    return json_array_size(models);
}

static bool merge_model(json_t *models, const char *type, json_t *options)
{
    const size_t index = model_index(models, type);
    if (json_is_null(options)) {
        (void)json_array_remove(models, index);
        return true;
    }
    if (index == json_array_size(models) &&
        json_array_append_new(models, json_pack("{s:s}", "type", type)) != 0) {
        return false;
    }
    return json_object_size(options) == 0 ||
           merge_member(json_array_get(models, index), "options", options);
}

static enum err merge_models(struct reader *reader, json_t *settings, json_t *patch)
{
    bool ok = json_is_array(json_object_get(settings, "models")) ||
              json_object_set_new(settings, "models", json_array()) == 0;
    const char *type = NULL;
    json_t *options = NULL;
    json_object_foreach(patch, type, options)
    {
        if (!json_is_object(options) && !json_is_null(options)) {
            char path[READER_PATH_SIZE];
            char seen[READER_SEEN_SIZE];
            (void)snprintf(path, sizeof path, "models.%.60s", type);
            reader_seen(options, seen);
            return reader_reject(
                reader, ERR_INVALID, path, seen, "the options of that model, or null to remove it");
        }
        ok = ok && merge_model(json_object_get(settings, "models"), type, options);
    }
    return ok ? ERR_OK : reader_out_of_memory(reader);
}

enum err scenario_merge(struct reader *reader, json_t *settings, json_t *patch)
{
    const char *key = NULL;
    json_t *value = NULL;
    json_object_foreach(patch, key, value)
    {
        enum err err = ERR_OK;
        remove_other_unit(settings, patch, key);
        if (strcmp(key, "models") == 0 && json_is_object(value)) {
            err = merge_models(reader, settings, value);
        } else if (!merge_member(settings, key, value)) {
            err = reader_out_of_memory(reader);
        }
        if (err != ERR_OK) {
            return err;
        }
    }
    return ERR_OK;
}
