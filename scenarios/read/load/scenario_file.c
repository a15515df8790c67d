/* A scenario is a stack of layers: the files it extends, its own file, and the variants that lead
 * to it. This file finds the layers; scenario_merge.c combines them. */
#include "scenarios/read/load/scenario_file.h"

#include "scenarios/read/load/scenario_merge.h"

#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#define FILE_BYTES_MAX ((size_t)256 << 20) /* a saved failure holds its records */
#define CHAIN_MAX      16                  /* files, from a scenario to its last ancestor */
#define SUFFIX_SIZE    128
#define ENDING         ".json"

/* --- the scenarios of one file ------------------------------------------------------------------- */

static enum err
reject_value(struct reader *reader, const char *key, json_t *value, const char *allowed)
{
    char seen[READER_SEEN_SIZE];
    reader_seen(value, seen);
    return reader_reject(reader, ERR_INVALID, key, seen, "%s", allowed);
}

static enum err check_layer(struct reader *reader, json_t *layer, const char *suffix)
{
    const bool is_variant = suffix[0] != '\0';
    json_t *parent = json_object_get(layer, "extends");
    json_t *variants = json_object_get(layer, "variants");
    json_t *abstract = json_object_get(layer, "abstract");
    if (!json_is_object(layer)) {
        return reader_say(reader,
                          ERR_INVALID,
                          is_variant ? suffix + 1 : "",
                          "not a JSON object; allowed: one object");
    }
    if (parent != NULL && (is_variant || json_string_length(parent) == 0)) {
        return reject_value(
            reader, "extends", parent, "the path or name of one scenario, at the top of a file");
    }
    if (variants != NULL && !json_is_object(variants)) {
        return reject_value(reader, "variants", variants, "an object of names and their settings");
    }
    if (abstract != NULL && !json_is_boolean(abstract)) {
        return reject_value(reader, "abstract", abstract, "true or false");
    }
    return ERR_OK;
}

/* Add a layer and its variants to index, which maps each suffix to its layers, outermost first. */
/* NOLINTNEXTLINE(misc-no-recursion): the parser limits the depth */
static enum err index_layer(
    struct reader *reader, json_t *layer, const char *suffix, json_t *outer_or_null, json_t *index)
{
    enum err err = check_layer(reader, layer, suffix);
    if (err != ERR_OK) {
        return err;
    }
    if (json_object_get(index, suffix) != NULL) {
        return reader_say(reader, ERR_INVALID, "variants", "\"%s\" is defined twice", suffix + 1);
    }
    json_t *layers = outer_or_null == NULL ? json_array() : json_copy(outer_or_null);
    if (json_object_set_new(index, suffix, layers) != 0 || json_array_append(layers, layer) != 0) {
        return reader_out_of_memory(reader);
    }
    json_t *variants = json_object_get(layer, "variants");
    const char *name = NULL;
    json_t *variant = NULL;
    json_object_foreach(variants, name, variant)
    {
        char longer[SUFFIX_SIZE];
        const bool fits = snprintf(longer, sizeof longer, "%s-%s", suffix, name) < SUFFIX_SIZE;
        if (!fits || name[0] == '\0' || strpbrk(name, "/ \t\n") != NULL) {
            return reader_reject(
                reader, ERR_INVALID, "variants", name, "a short name without spaces or slashes");
        }
        err = index_layer(reader, variant, longer, layers, index);
        if (err != ERR_OK) {
            break;
        }
    }
    return err;
}

/* The caller releases *index, also after an error. */
static enum err index_file(const char *path, struct scenario_fault *fault, json_t **index)
{
    struct reader reader = {.name = path, .fault = fault};
    json_t *root = NULL;
    *index = json_object();
    enum err err = reader_parse_file(&reader, path, FILE_BYTES_MAX, &root);
    if (err == ERR_OK) {
        err = index_layer(&reader, root, "", NULL, *index);
    }
    json_decref(root);
    return err;
}

static bool is_abstract(json_t *layers)
{
    json_t *innermost = json_array_get(layers, json_array_size(layers) - 1);
    return json_is_true(json_object_get(innermost, "abstract"));
}

enum err scenario_file_list(const char *path,
                            struct scenario_fault *fault,
                            void *context,
                            scenario_visitor *visit)
{
    json_t *index = NULL;
    const enum err err = index_file(path, fault, &index);
    const char *suffix = NULL;
    json_t *layers = NULL;
    json_object_foreach(index, suffix, layers)
    {
        if (err == ERR_OK && !is_abstract(layers)) {
            visit(context, suffix);
        }
    }
    json_decref(index);
    return err;
}

/* --- from a name to a file ----------------------------------------------------------------------- */

struct place {
    char path[SCENARIO_PATH_SIZE];
    char suffix[SUFFIX_SIZE]; /* of a variant, or empty */
};

/* Set place->path to stem + ending; true if that is a file or pipe. */
static bool try_file(const char *stem, size_t stem_size, const char *ending, struct place *place)
{
    struct stat status;
    const int size =
        snprintf(place->path, sizeof place->path, "%.*s%s", (int)stem_size, stem, ending);
    return size < SCENARIO_PATH_SIZE && stat(place->path, &status) == 0 && !S_ISDIR(status.st_mode);
}

/* A file that does not parse counts, so that its error is reported instead of "no such scenario". */
static bool may_define(const struct place *place)
{
    struct scenario_fault ignored;
    json_t *index = NULL;
    const bool found = index_file(place->path, &ignored, &index) != ERR_OK ||
                       json_object_get(index, place->suffix) != NULL;
    json_decref(index);
    return found;
}

/* "a-b-c" is a-b-c.json, or variant c of a-b.json, or variant b-c of a.json. */
static bool find_under(const char *prefix, const char *name, struct place *place)
{
    char stem[SCENARIO_PATH_SIZE];
    if (snprintf(stem, sizeof stem, "%s%s", name[0] == '/' ? "" : prefix, name) >=
        SCENARIO_PATH_SIZE) {
        return false;
    }
    const size_t whole = strlen(stem);
    const size_t size = scenario_stem_size(stem);
    place->suffix[0] = '\0';
    if (try_file(stem, size, ENDING, place) || try_file(stem, whole, "", place)) {
        return true;
    }
    for (size_t at = size; at > 0 && stem[at] != '/' && size - at < SUFFIX_SIZE; at--) {
        if (stem[at] == '-' && try_file(stem, at, ENDING, place)) {
            memcpy(place->suffix, stem + at, size - at);
            place->suffix[size - at] = '\0';
            if (may_define(place)) {
                return true;
            }
        }
    }
    return false;
}

static void folder_of(const char *path, char folder[SCENARIO_PATH_SIZE])
{
    const char *slash = strrchr(path, '/');
    const size_t size = slash == NULL ? 1 : (size_t)(slash - path);
    memcpy(folder, slash == NULL ? "." : path, size);
    folder[size] = '\0';
}

/* Look under prefix, then among the shipped scenarios of a source tree or an installation. */
static bool find(const char *prefix, const char *name, struct place *place)
{
    static const char *const near_binary[] = {
        "/../scenarios/", "/../../scenarios/", "/../share/sinkproof/scenarios/"};
    if (find_under(prefix, name, place) || find_under("scenarios/", name, place)) {
        return true;
    }
    char binary[SCENARIO_PATH_SIZE] = "";
    char folder[SCENARIO_PATH_SIZE];
    if (readlink("/proc/self/exe", binary, sizeof binary - 1) <= 0) {
        return false;
    }
    folder_of(binary, folder);
    for (size_t i = 0; i < ARRAY_COUNT(near_binary); i++) {
        char base[SCENARIO_PATH_SIZE];
        if (snprintf(base, sizeof base, "%s%s", folder, near_binary[i]) < SCENARIO_PATH_SIZE &&
            find_under(base, name, place)) {
            return true;
        }
    }
    return false;
}

size_t scenario_stem_size(const char *path)
{
    const size_t size = strlen(path);
    const size_t ending = strlen(ENDING);
    return size > ending && strcmp(path + size - ending, ENDING) == 0 ? size - ending : size;
}

bool scenario_find(const char *path_or_name, char *path, size_t capacity)
{
    struct place place;
    CHECK(capacity >= SCENARIO_PATH_SIZE);
    return find("", path_or_name, &place) && snprintf(path, capacity, "%s", place.path) > 0;
}

/* --- inheritance --------------------------------------------------------------------------------- */

/* One file of a chain, which starts with the scenario itself. */
struct ancestor {
    struct place place;
    json_t *layers;
};

static enum err read_layers(struct ancestor *ancestor, struct scenario_fault *fault)
{
    json_t *index = NULL;
    const enum err err = index_file(ancestor->place.path, fault, &index);
    ancestor->layers = json_incref(json_object_get(index, ancestor->place.suffix));
    json_decref(index);
    return err;
}

static enum err
read_chain(struct ancestor chain[CHAIN_MAX], struct scenario_fault *fault, size_t *count)
{
    for (*count = 1;; (*count)++) {
        struct ancestor *last = &chain[*count - 1];
        struct reader reader = {.name = last->place.path, .fault = fault};
        const enum err err = read_layers(last, fault);
        json_t *parent = json_object_get(json_array_get(last->layers, 0), "extends");
        if (err != ERR_OK || parent == NULL) {
            return err;
        }
        if (*count == CHAIN_MAX) {
            return reader_reject(
                &reader, ERR_INVALID, "extends", "a cycle", "a chain of up to %d files", CHAIN_MAX);
        }
        char prefix[SCENARIO_PATH_SIZE] = "";
        const char *slash = strrchr(last->place.path, '/');
        memcpy(
            prefix, last->place.path, slash == NULL ? 0 : (size_t)(slash - last->place.path) + 1);
        if (!find(prefix, json_string_value(parent), &chain[*count].place)) {
            return reader_say(&reader,
                              ERR_NOT_FOUND,
                              "extends",
                              "no scenario \"%.100s\"; allowed: a path relative to this file, or a "
                              "name as in list scenarios",
                              json_string_value(parent));
        }
    }
}

/* A file of the workload is relative to the scenario file that names it, wherever it is inherited. */
static enum err
anchor_file(struct reader *reader, json_t *layer, const char *key, const char *folder)
{
    json_t *workload = json_object_get(layer, "workload");
    const char *file = json_string_value(json_object_get(workload, key));
    if (file == NULL || file[0] == '\0' || file[0] == '/') {
        return ERR_OK;
    }
    char here[SCENARIO_PATH_SIZE];
    json_t *path = NULL;
    if (folder[0] == '/' || folder[0] == '\0') {
        path = json_sprintf("%s/%s", folder, file);
    } else if (getcwd(here, sizeof here) != NULL) {
        path = json_sprintf("%s/%s/%s", here, folder, file);
    }
    return json_object_set_new(workload, key, path) == 0
               ? ERR_OK
               : reader_say(reader,
                            ERR_SYSTEM,
                            "workload",
                            "cannot make the path of \"%s\" absolute",
                            key);
}

static enum err apply_layers(const struct ancestor *ancestor,
                             struct scenario_resolved *resolved,
                             struct scenario_fault *fault)
{
    static const char *const structure[] = {"extends", "variants", "abstract"};
    struct reader reader = {.name = ancestor->place.path, .fault = fault};
    char folder[SCENARIO_PATH_SIZE];
    folder_of(ancestor->place.path, folder);
    enum err err = ERR_OK;
    for (size_t i = 0; err == ERR_OK && i < json_array_size(ancestor->layers); i++) {
        json_t *layer = json_array_get(ancestor->layers, i);
        for (size_t k = 0; k < ARRAY_COUNT(structure); k++) {
            (void)json_object_del(layer, structure[k]);
        }
        (void)json_object_del(resolved->settings, "about");
        if (strcmp(folder, resolved->folder) != 0) {
            err = anchor_file(&reader, layer, "file", folder);
            err = err == ERR_OK ? anchor_file(&reader, layer, "schema", folder) : err;
        }
        if (err == ERR_OK) {
            err = scenario_merge(&reader, resolved->settings, layer);
        }
    }
    return err;
}

static enum err resolve_chain(struct ancestor chain[CHAIN_MAX],
                              struct scenario_resolved *resolved,
                              struct scenario_fault *fault)
{
    size_t count = 0;
    enum err err = read_chain(chain, fault, &count);
    *resolved = (struct scenario_resolved){
        .settings = json_object(),
        .inherits = count > 1 || chain[0].place.suffix[0] != '\0',
        .is_abstract = is_abstract(chain[0].layers),
    };
    folder_of(chain[0].place.path, resolved->folder);
    for (size_t i = count; i > 0; i--) {
        if (err == ERR_OK) {
            err = apply_layers(&chain[i - 1], resolved, fault);
        }
        json_decref(chain[i - 1].layers);
    }
    if (err != ERR_OK) {
        json_decref(resolved->settings);
        resolved->settings = NULL;
    }
    return err;
}

enum err scenario_resolve(const char *path_or_name,
                          struct scenario_resolved *resolved,
                          struct scenario_fault *fault)
{
    struct reader reader = {.name = path_or_name, .fault = fault};
    *resolved = (struct scenario_resolved){0};
    struct ancestor *chain = calloc(CHAIN_MAX, sizeof *chain);
    if (chain == NULL) {
        return reader_out_of_memory(&reader);
    }
    const enum err err =
        find("", path_or_name, &chain[0].place)
            ? resolve_chain(chain, resolved, fault)
            : reader_say(&reader,
                         ERR_NOT_FOUND,
                         "",
                         "no such scenario; allowed: a path, or a name as in list scenarios");
    free(chain);
    return err;
}
