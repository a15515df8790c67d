/* Scenarios: created from bytes, loaded from files, destroyed. */
#include "scenarios/read/load/scenario_file.h"
#include "scenarios/read/load/scenario_merge.h"
#include "scenarios/read/load/scenario_reader.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* --- from bytes ---------------------------------------------------------------------------------- */

static enum err check_version(struct reader *reader, json_t *root)
{
    json_t *schema = json_object_get(root, "schema");
    if (json_is_integer(schema) && json_integer_value(schema) > 1) {
        char seen[READER_SEEN_SIZE];
        reader_seen(schema, seen);
        return reader_reject(reader, ERR_VERSION, "schema", seen, "1");
    }
    return ERR_OK;
}

static enum err check_resolved(struct reader *reader, const struct fields *fields)
{
    for (enum field_id field = FIELD_EXTENDS; field <= FIELD_ABSTRACT; field++) {
        if (fields->values[field].given) {
            return reader_say(reader,
                              ERR_INVALID,
                              scenario_fields[field].key,
                              "allowed: only in a scenario that is read from a file");
        }
    }
    return ERR_OK;
}

static enum err keep_source(struct reader *reader,
                            struct bytes json,
                            const char *folder_or_null,
                            struct scenario *scenario)
{
    struct bytes folder = {0};
    enum err err = reader_copy(reader, json, &scenario->json);
    if (err == ERR_OK && folder_or_null != NULL) {
        err = reader_copy(reader, bytes_of_text(folder_or_null), &folder);
    }
    scenario->folder = (const char *)folder.data;
    return err;
}

static enum err fill(struct reader *reader,
                     json_t *root,
                     struct bytes json,
                     const struct scenario_options *options,
                     struct scenario *scenario)
{
    enum err err = check_version(reader, root);
    struct fields *fields = scenario_take(reader->memory, sizeof(*fields));
    if (err == ERR_OK && fields == NULL) {
        err = reader_out_of_memory(reader);
    }
    if (err == ERR_OK) {
        err = fields_read(reader, root, fields);
    }
    if (err == ERR_OK) {
        err = check_resolved(reader, fields);
    }
    if (err == ERR_OK) {
        err = keep_source(reader, json, options->folder_or_null, scenario);
    }
    if (err == ERR_OK) {
        err = scenario_build(reader, fields, options, scenario);
    }
    return err;
}

enum err scenario_create_parsed(json_t *root,
                                struct bytes json,
                                const struct scenario_options *options,
                                struct scenario **scenario,
                                struct scenario_fault *fault)
{
    struct scenario *made = calloc(1, sizeof(*made));
    struct scenario_store *store = calloc(1, sizeof(*store));
    struct reader reader = {.name = options->name, .fault = fault, .memory = store};
    if (made == NULL || store == NULL) {
        free(made);
        free(store);
        return reader_out_of_memory(&reader);
    }
    made->memory = store;
    (void)snprintf(made->name, sizeof(made->name), "%s", options->name);
    fault->message[0] = '\0';
    const enum err err = fill(&reader, root, json, options, made);
    if (err != ERR_OK) {
        CHECK(fault->message[0] != '\0');
        scenario_destroy(made);
        return err;
    }
    *scenario = made;
    return ERR_OK;
}

enum err scenario_create(struct bytes json,
                         const struct scenario_options *options,
                         struct scenario **scenario,
                         struct scenario_fault *fault)
{
    struct reader reader = {.name = options->name, .fault = fault};
    json_t *root = NULL;
    enum err err = reader_parse(&reader, json, &root);
    if (err == ERR_OK) {
        err = scenario_create_parsed(root, json, options, scenario, fault);
        json_decref(root);
    }
    return err;
}

void scenario_destroy(struct scenario *scenario)
{
    scenario_give_all(scenario->memory);
    free(scenario->memory);
    free(scenario);
}

/* --- by path or name ----------------------------------------------------------------------------- */

/* "cloudtasks/exactly-once" of a path below a folder scenarios, else the path as given. */
static void name_of(const char *path_or_name, char name[SCENARIO_PATH_SIZE])
{
    const char *start = path_or_name;
    for (const char *at = strstr(start, "scenarios/"); at != NULL;
         at = strstr(at + 1, "scenarios/")) {
        start = at + strlen("scenarios/");
    }
    (void)snprintf(name, SCENARIO_PATH_SIZE, "%.*s", (int)scenario_stem_size(start), start);
}

static enum err apply_overlay(struct reader *reader, struct bytes overlay, json_t *settings)
{
    json_t *patch = NULL;
    enum err err = reader_parse(reader, overlay, &patch);
    if (err == ERR_OK) {
        err = scenario_merge(reader, settings, patch);
    }
    json_decref(patch);
    return err;
}

static enum err create_resolved(const struct scenario_resolved *resolved,
                                const struct scenario_options *options,
                                struct scenario **scenario,
                                struct scenario_fault *fault)
{
    struct reader reader = {.name = options->name, .fault = fault};
    if (resolved->is_abstract) {
        return reader_say(
            &reader,
            ERR_INVALID,
            "",
            "is abstract; allowed: one of its variants, or a scenario that extends it");
    }
    enum err err = options->overlay.size == 0
                       ? ERR_OK
                       : apply_overlay(&reader, options->overlay, resolved->settings);
    if (err != ERR_OK) {
        return err;
    }
    char *json = json_dumps(resolved->settings, JSON_COMPACT);
    err = json == NULL ? reader_out_of_memory(&reader)
                       : scenario_create(bytes_of_text(json), options, scenario, fault);
    free(json);
    if (err == ERR_INVALID && resolved->inherits) {
        reader_add_hint(&reader, "sinkproof show prints the inherited settings");
    }
    return err;
}

enum err scenario_load(const char *path_or_name,
                       const struct scenario_options *options,
                       struct scenario **scenario,
                       struct scenario_fault *fault)
{
    struct scenario_resolved resolved;
    enum err err = scenario_resolve(path_or_name, &resolved, fault);
    if (err == ERR_OK) {
        char name[SCENARIO_PATH_SIZE];
        name_of(path_or_name, name);
        struct scenario_options own = *options;
        own.name = options->name == NULL ? name : options->name;
        own.folder_or_null = resolved.folder;
        err = create_resolved(&resolved, &own, scenario, fault);
        json_decref(resolved.settings);
    }
    return err;
}
