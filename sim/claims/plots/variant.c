#include "sim/claims/plots/variant.h"

#include "scenarios/read/load/scenario_file.h"

#include <jansson.h>

#include <stdlib.h>
#include <string.h>

#define KEY_SIZE 64

/* The object that a path ends in, made where it is not there, and its last key. */
static json_t *object_of(json_t *root, const char *path, const char **key)
{
    json_t *object = root;
    const char *dot = strchr(path, '.');
    for (; dot != NULL; dot = strchr(path, '.')) {
        char name[KEY_SIZE];
        (void)snprintf(name, sizeof name, "%.*s", (int)(dot - path), path);
        json_t *next = json_object_get(object, name);
        if (!json_is_object(next)) {
            next = json_object();
            (void)json_object_set_new(object, name, next);
        }
        object = next;
        path = dot + 1;
    }
    *key = path;
    return object;
}

static void change(json_t *root, const struct variant_change *wanted)
{
    json_error_t error;
    const char *key = NULL;
    json_t *object = object_of(root, wanted->path, &key);
    if (wanted->json_or_null == NULL) {
        (void)json_object_del(object, key);
        return;
    }
    json_t *value = json_loads(wanted->json_or_null, JSON_DECODE_ANY, &error);
    CHECK(value != NULL);
    (void)json_object_set_new(object, key, value);
}

static enum err make(struct session *session,
                     const char *name,
                     const char *folder,
                     const char *json,
                     struct scenario **scenario,
                     const char **why)
{
    struct scenario_fault fault = {{0}};
    const struct scenario_options options = {
        .name = name,
        .sink_or_null = session_sink(session),
        .profile = session->options->profile,
        .profile_given = option_is_given(session->options, OPTION_PROFILE),
        .folder_or_null = folder,
    };
    const enum err err = scenario_create(bytes_of_text(json), &options, scenario, &fault);
    if (err != ERR_OK) {
        *why = text_format(&session->texts, "%s", fault.message);
        return ERR_INVALID;
    }
    return ERR_OK;
}

enum err variant_load(struct session *session,
                      const char *word,
                      const struct variant_change *changes,
                      size_t count,
                      struct scenario **scenario,
                      const char **why)
{
    struct scenario_resolved resolved;
    struct scenario_fault fault;
    *why = "it cannot be read";
    if (scenario_resolve(word, &resolved, &fault) != ERR_OK) {
        return ERR_INVALID;
    }
    json_t *root = resolved.settings;
    for (size_t i = 0; i < count; i++) {
        change(root, &changes[i]);
    }
    char *json = json_dumps(root, JSON_COMPACT);
    json_decref(root);
    const enum err err =
        json == NULL ? ERR_INVALID : make(session, word, resolved.folder, json, scenario, why);
    free(json);
    return err;
}
