/* The table of settings, and their values as text and as JSON. */
#include "sim/check/generator/settings.h"

#include "scenarios/read/services/catalogue.h"
#include "sim/os/duration.h"
#include "sinks/port/generic.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static const struct {
    const char *name;
    nanos length;
} units[] = {
    {"d", DAYS(1)},
    {"h", HOURS(1)},
    {"m", MINUTES(1)},
    {"s", SECONDS(1)},
    {"ms", MS(1)},
    {"us", 1000},
    {"ns", 1},
};

bool setting_is_number(const struct setting *setting)
{
    return setting->type == FIELD_TYPE_COUNT || setting->type == FIELD_TYPE_DURATION ||
           setting->type == FIELD_TYPE_ID;
}

bool setting_is_list(const struct setting *setting)
{
    return setting->type == FIELD_TYPE_NAMES || setting->type == FIELD_TYPE_COUNTS;
}

/* --- the table --------------------------------------------------------------------------------- */

static struct setting *
add(struct settings *settings, enum setting_place place, const char *path, struct field field)
{
    if (settings->count == settings->capacity) {
        settings->capacity *= 2;
        struct setting *grown = text_memory(settings->texts, settings->capacity, sizeof *grown);
        settings->items = memcpy(grown, settings->items, settings->count * sizeof *grown);
    }
    struct setting *setting = &settings->items[settings->count++];
    *setting =
        (struct setting){.path = path, .json_path = path, .place = place, .type = field.type};
    if (setting_is_number(setting)) {
        setting->initial.number = field.fallback;
    } else if (field.type == FIELD_TYPE_BOOL) {
        setting->initial.text = field.fallback != 0 ? "true" : "false";
    } else if (field.type == FIELD_TYPE_ENUM) {
        setting->initial.text = field.names[field.fallback];
    } else {
        const bool has_text = !setting_is_list(setting) && field.fallback_text != NULL;
        setting->initial.text = has_text ? field.fallback_text : "";
    }
    setting->fallback = setting->initial;
    setting->names_or_null = field.type == FIELD_TYPE_ENUM ? field.names : NULL;
    return setting;
}

static void add_fields(struct settings *settings)
{
    const char *paths[FIELD_COUNT] = {[FIELD_ROOT] = ""};
    for (uint32_t id = FIELD_ROOT + 1; id < FIELD_COUNT; id++) {
        const struct field *field = &scenario_fields[id];
        paths[id] = field->parent == FIELD_ROOT
                        ? field->key
                        : text_format(settings->texts, "%s.%s", paths[field->parent], field->key);
        const bool is_container =
            field->type == FIELD_TYPE_OBJECT || field->type == FIELD_TYPE_LIST ||
            field->type == FIELD_TYPE_OPTIONS || field->type == FIELD_TYPE_CAPS;
        if (!is_container && field->parent != FIELD_MODELS && id != FIELD_SINK_TYPE) {
            add(settings, SETTING_FIELD, paths[id], *field);
        }
    }
    for (uint32_t kind = FAULT_NONE + 1; kind < FAULT_KIND_COUNT; kind++) {
        const char *path =
            text_format(settings->texts, "faults.caps.%s", fault_kind_name((enum fault_kind)kind));
        add(settings, SETTING_FIELD, path, (struct field){.type = FIELD_TYPE_COUNT});
    }
}

static struct setting *add_option(struct settings *settings,
                                  enum setting_place place,
                                  const char *prefix,
                                  const struct sink_option *option)
{
    static const char *const json_prefixes[] = {
        [SETTING_OPTION] = "sink.options",
        [SETTING_NEXT_OPTION] = "engine.next_sink.options",
        [SETTING_MODEL_OPTION] = "options",
    };
    struct field field = option_as_field(option);
    field.fallback = option->fallback;
    field.fallback_text = option->fallback_text;
    struct setting *setting =
        add(settings, place, text_format(settings->texts, "%s.%s", prefix, option->key), field);
    setting->json_path = text_format(settings->texts, "%s.%s", json_prefixes[place], option->key);
    return setting;
}

static const struct model_type *add_model(struct settings *settings,
                                          const struct port_service *service)
{
    const struct model_type *model = catalogue_model_of(service);
    CHECK(model != NULL);
    const uint32_t index = settings->model_count++;
    const char *prefix =
        index == 0 ? "model" : text_format(settings->texts, "model.%s", model->name);
    settings->models[index] = model;
    for (size_t i = 0; i < model->option_count; i++) {
        add_option(settings, SETTING_MODEL_OPTION, prefix, &model->options[i])->model = index;
    }
    return model;
}

static struct setting *add_trait(struct settings *settings, const char *path, const char *list)
{
    struct setting *trait =
        add(settings, SETTING_TRAIT, path, (struct field){.type = FIELD_TYPE_NAMES});
    trait->initial = (struct setting_value){.text = list, .given = true};
    return trait;
}

bool settings_is_known_option(const struct settings *settings, const char *key)
{
    for (size_t i = 0; i < catalogue_sink_count; i++) {
        const struct sink_type *sink = catalogue_sinks[i];
        for (uint32_t k = 0; sink->service == settings->sink->service && k < sink->option_count;
             k++) {
            if (strcmp(sink->options[k].key, key) == 0) {
                return true;
            }
        }
    }
    return false;
}

static void give_role(struct settings *settings, const char *role, const char *key)
{
    for (uint32_t i = 0; i < settings->sink->option_count; i++) {
        if (strcmp(settings->sink->options[i].key, key) == 0) {
            struct setting *option = &settings->items[settings_find(
                settings, text_format(settings->texts, "option.%s", key))];
            struct setting_value *has = &settings->items[settings_find(settings, "has")].initial;
            option[0].alias_or_null = text_format(settings->texts, "option.%s", role);
            option[1].alias_or_null = text_format(settings->texts, "next.%s", role);
            has->text = text_format(settings->texts, "%s,%s", role, has->text);
            settings->meanings[i] = role;
        }
    }
}

void settings_give_roles(struct settings *settings, const char *roles)
{
    if (roles[0] != '\0') {
        struct setting *field = &settings->items[settings_find(settings, "sink.roles")];
        field->initial = (struct setting_value){.text = roles, .given = true};
    }
    for (const char *item = roles; *item != '\0'; item += strspn(item, ",")) {
        char *role = text_format(settings->texts, "%.*s", (int)strcspn(item, ","), item);
        char *sign = strchr(role, '=');
        item += strlen(role);
        if (sign != NULL) {
            *sign = '\0';
            give_role(settings, role, sign + 1);
        }
    }
}

void settings_init(struct settings *settings, struct text_pool *texts, const struct sink_type *sink)
{
    static const char *const guarantees[] = {
        "none", "at-least-once", "effectively-once", "exactly-once", NULL};
    static const char *const committers[] = {"none", "subtask", "global", NULL};
    static const char *const origins[] = {"plugin", "built-in", NULL};
    CHECK(sink->guarantee < ARRAY_COUNT(guarantees) - 1);
    CHECK(sink->committer_kind < ARRAY_COUNT(committers) - 1);
    *settings = (struct settings){
        .texts = texts,
        .sink = sink,
        .is_built_in = catalogue_sink(bytes_of_text(sink->name)) == sink,
        .items = text_memory(texts, FIELD_COUNT, sizeof *settings->items),
        .capacity = FIELD_COUNT,
        .meanings = text_memory(texts, sink->option_count + 1, sizeof *settings->meanings),
    };
    add_fields(settings);
    const char *keys = "";
    for (uint32_t i = 0; i < sink->option_count; i++) {
        add_option(settings, SETTING_OPTION, "option", &sink->options[i]);
        add_option(settings, SETTING_NEXT_OPTION, "next", &sink->options[i]);
        const char *key = sink->options[i].key;
        settings->meanings[i] = settings_is_known_option(settings, key) ? key : NULL;
        keys = text_format(texts, "%s,%s", key, keys);
    }
    add_model(settings, sink->service);
    const char *calls = "";
    for (uint32_t i = 0; i < sink->further_service_count; i++) {
        const struct model_type *model = add_model(settings, sink->further_services[i]);
        calls = text_format(texts, "%s,%s", model->name, calls);
    }
    add_trait(settings, "sink.type", sink->name);
    add_trait(settings, "guarantee", guarantees[sink->guarantee])->names_or_null = guarantees;
    add_trait(settings, "committer", committers[sink->committer_kind])->names_or_null = committers;
    add_trait(settings, "origin", origins[settings->is_built_in])->names_or_null = origins;
    add_trait(settings, "has", keys);
    add_trait(settings, "calls", calls);
}

uint32_t settings_find(const struct settings *settings, const char *path)
{
    for (uint32_t i = 0; i < settings->count; i++) {
        const char *alias = settings->items[i].alias_or_null;
        if (strcmp(settings->items[i].path, path) == 0 ||
            (alias != NULL && strcmp(alias, path) == 0)) {
            return i;
        }
    }
    return SETTING_NONE;
}

const struct setting *settings_at(const struct settings *settings, const char *path)
{
    const uint32_t index = settings_find(settings, path);
    CHECK(index != SETTING_NONE);
    return &settings->items[index];
}

uint32_t settings_add_variable(struct settings *settings, const char *path)
{
    const struct field field = {.type = FIELD_TYPE_TEXT, .fallback_text = "no"};
    add(settings, SETTING_VARIABLE, path, field);
    return settings->count - 1;
}

/* --- values as text ---------------------------------------------------------------------------- */

bool setting_parse(const struct setting *setting, const char *text, struct setting_value *value)
{
    char *end = NULL;
    errno = 0;
    *value = (struct setting_value){.number = strtoull(text, &end, 10), .given = true};
    if (setting->type == FIELD_TYPE_DURATION) {
        return duration_parse_or_zero(text, &value->number) == ERR_OK && value->number <= INT64_MAX;
    }
    if (setting_is_number(setting)) {
        return text[0] >= '0' && text[0] <= '9' && errno == 0 && value->number <= INT64_MAX &&
               end[0] == '\0';
    }
    value->text = text;
    if (setting->type == FIELD_TYPE_BOOL) {
        return strcmp(text, "true") == 0 || strcmp(text, "false") == 0;
    }
    if (setting->type == FIELD_TYPE_COUNTS) {
        return text[strspn(text, "0123456789,")] == '\0';
    }
    return bytes_is_utf8(bytes_of_text(text));
}

const char *setting_format(struct text_pool *texts,
                           const struct setting *setting,
                           const struct setting_value *value)
{
    if (value->text != NULL) {
        return value->text;
    }
    if (setting->type != FIELD_TYPE_DURATION || value->number == 0) {
        return text_format(texts, "%" PRIu64, value->number);
    }
    size_t unit = 0;
    while (value->number % units[unit].length != 0) {
        unit++;
    }
    return text_format(
        texts, "%" PRIu64 "%s", value->number / units[unit].length, units[unit].name);
}

/* A bare option key wins over a field of the same name. */
static uint32_t find_for_user(const struct settings *settings, const char *name)
{
    const uint32_t index = settings_find(settings, text_format(settings->texts, "option.%s", name));
    return index != SETTING_NONE ? index : settings_find(settings, name);
}

static const char *allowed_text(const struct setting *setting)
{
    if (setting->type == FIELD_TYPE_DURATION) {
        return "allowed: a duration such as 500ms, 30 min or 1h30m";
    }
    if (setting->type == FIELD_TYPE_BOOL) {
        return "allowed: true, false";
    }
    if (setting->type == FIELD_TYPE_COUNTS) {
        return "allowed: whole numbers separated by commas";
    }
    return setting_is_number(setting) ? "allowed: a whole number" : "allowed: UTF-8 text";
}

static const char *unknown_text(const struct settings *settings)
{
    const char *keys = "";
    for (uint32_t i = 0; i < settings->sink->option_count; i++) {
        keys = text_format(settings->texts, "%s%s, ", keys, settings->sink->options[i].key);
    }
    return text_format(
        settings->texts,
        "no such option; allowed: %smodel.OPTION, or a field of sinkproof list fields",
        keys);
}

const char *settings_pin(struct settings *settings, const char *assignment)
{
    const size_t size = strcspn(assignment, "=");
    if (assignment[size] == '\0') {
        return "allowed: OPTION=VALUE";
    }
    char *name = text_format(settings->texts, "%.*s", (int)size, assignment);
    const char *text = assignment + size + 1;
    uint32_t index = find_for_user(settings, name);
    /* Scenario files put the unit in the key. */
    if (index == SETTING_NONE && size > 3 &&
        (strcmp(name + size - 3, "_ms") == 0 || strcmp(name + size - 3, "_ns") == 0)) {
        text = text_format(settings->texts, "%s%s", text, name + size - 2);
        name[size - 3] = '\0';
        index = find_for_user(settings, name);
    }
    if (index == SETTING_NONE || settings->items[index].place == SETTING_TRAIT) {
        return unknown_text(settings);
    }
    struct setting *setting = &settings->items[index];
    if (!setting_parse(setting, text, &setting->initial)) {
        return allowed_text(setting);
    }
    /* A stop that the user allows comes on top of those that the rules allow. */
    setting->pinned = strcmp(setting->path, "stop_reasons") != 0;
    setting->is_from_user = true;
    if (setting->place == SETTING_OPTION) {
        setting[1].initial = setting->initial;
        setting[1].pinned = true;
    }
    return NULL;
}

/* --- values as JSON ---------------------------------------------------------------------------- */

static json_t *list_to_json(const struct setting *setting, const char *text)
{
    json_t *list = json_array();
    for (text += strspn(text, ","); *text != '\0'; text += strspn(text, ",")) {
        const size_t size = strcspn(text, ",");
        json_array_append_new(list,
                              setting->type == FIELD_TYPE_COUNTS
                                  ? json_integer(strtoll(text, NULL, 10))
                                  : json_stringn(text, size));
        text += size;
    }
    return list;
}

static json_t *value_to_json(const struct setting *setting, const struct setting_value *value)
{
    if (setting->type == FIELD_TYPE_DECIMAL || setting->type == FIELD_TYPE_OPTIONS) {
        json_t *parsed = json_loads(value->text, JSON_DECODE_ANY, NULL);
        return parsed != NULL ? parsed : json_string(value->text); /* which the reader rejects */
    }
    if (setting->type == FIELD_TYPE_ID) {
        return json_sprintf("0x%" PRIx64, value->number);
    }
    if (setting_is_number(setting)) {
        return json_integer((json_int_t)value->number);
    }
    if (setting->type == FIELD_TYPE_BOOL) {
        return json_boolean(strcmp(value->text, "true") == 0);
    }
    return setting_is_list(setting) ? list_to_json(setting, value->text) : json_string(value->text);
}

/* The object that holds a setting, or NULL. *name is its key there, without a unit. */
static json_t *
parent_of(json_t *object, const struct setting *setting, bool makes, const char **name)
{
    const char *key = setting->json_path;
    bool in_options = false; /* where a key may itself contain dots */
    for (const char *dot = strchr(key, '.'); dot != NULL && !in_options; dot = strchr(key, '.')) {
        const size_t size = (size_t)(dot - key);
        if (makes && json_object_getn(object, key, size) == NULL) {
            json_object_setn_new(object, key, size, json_object());
        }
        object = json_object_getn(object, key, size);
        in_options = strncmp(key, "options.", size + 1) == 0;
        key = dot + 1;
    }
    *name = key;
    return object;
}

static void put(json_t *root, const struct setting *setting, struct setting_value value)
{
    const char *key = NULL;
    json_t *object = parent_of(root, setting, true, &key);
    char with_unit[READER_PATH_SIZE];
    if (setting->type == FIELD_TYPE_DURATION) {
        const bool is_whole = value.number % NANOS_PER_MS == 0;
        (void)snprintf(with_unit, sizeof with_unit, "%s_%s", key, is_whole ? "ms" : "ns");
        value.number /= is_whole ? NANOS_PER_MS : 1;
        key = with_unit;
    }
    json_object_set_new(object, key, value_to_json(setting, &value));
}

json_t *settings_to_json(const struct settings *settings, const struct setting_value *values)
{
    json_t *root =
        json_pack("{si s{ss} s[]}", "schema", 1, "sink", "type", settings->sink->name, "models");
    json_t *models = json_object_get(root, "models");
    for (uint32_t i = 0; i < settings->model_count; i++) {
        json_array_append_new(models, json_pack("{ss}", "type", settings->models[i]->name));
    }
    if (strcmp(values[settings_find(settings, "policy")].text, "dead_letter") == 0) {
        const char *name = catalogue_model_of(&generic_service)->name;
        json_array_append_new(models, json_pack("{ss}", "type", name));
    }
    const bool redeploys = values[settings_find(settings, "engine.next_sink.type")].given;
    for (uint32_t i = 0; i < settings->count; i++) {
        const struct setting *setting = &settings->items[i];
        if (!values[i].given) {
            continue;
        }
        if (setting->place == SETTING_MODEL_OPTION) {
            put(json_array_get(models, setting->model), setting, values[i]);
        } else if (setting->place == SETTING_FIELD || setting->place == SETTING_OPTION ||
                   (setting->place == SETTING_NEXT_OPTION && redeploys)) {
            put(root, setting, values[i]);
        }
    }
    return root;
}

static const char *const key_units[] = {"", "_ms", "_ns"};

/* The part of a scenario from which a setting's json_path starts; NULL if it has none. */
static json_t *
section_of(const struct settings *settings, const struct setting *setting, json_t *root)
{
    if (setting->place != SETTING_MODEL_OPTION) {
        return setting->place == SETTING_VARIABLE || setting->place == SETTING_TRAIT ? NULL : root;
    }
    json_t *models = json_object_get(root, "models");
    for (size_t i = 0; i < json_array_size(models); i++) {
        const char *type = json_string_value(json_object_get(json_array_get(models, i), "type"));
        if (type != NULL && strcmp(type, settings->models[setting->model]->name) == 0) {
            return json_array_get(models, i);
        }
    }
    return NULL;
}

static const char *scalar_text(struct text_pool *texts, json_t *json)
{
    if (json_is_string(json)) {
        return text_format(texts, "%s", json_string_value(json));
    }
    char *dump = json_dumps(json, JSON_ENCODE_ANY | JSON_COMPACT);
    const char *text = text_format(texts, "%s", dump != NULL ? dump : "");
    free(dump);
    return text;
}

/* In the form that setting_parse reads. */
static const char *
text_of_json(struct text_pool *texts, const struct setting *setting, json_t *json)
{
    if (setting->type == FIELD_TYPE_ID && json_is_string(json)) {
        return text_format(texts, "%llu", strtoull(json_string_value(json), NULL, 0));
    }
    if (!setting_is_list(setting) || !json_is_array(json)) {
        return scalar_text(texts, json);
    }
    const char *list = "";
    for (size_t i = 0; i < json_array_size(json); i++) {
        list = text_format(
            texts, "%s%s%s", list, i == 0 ? "" : ",", scalar_text(texts, json_array_get(json, i)));
    }
    return list;
}

struct setting_value *settings_of_json(const struct settings *settings, json_t *root)
{
    struct text_pool *texts = settings->texts;
    struct setting_value *values = text_memory(texts, settings->count, sizeof *values);
    for (uint32_t i = 0; i < settings->count; i++) {
        const struct setting *setting = &settings->items[i];
        const char *key = NULL;
        json_t *parent = parent_of(section_of(settings, setting, root), setting, false, &key);
        values[i] = setting->place == SETTING_TRAIT ? setting->initial : setting->fallback;
        for (size_t k = 0; parent != NULL && k < ARRAY_COUNT(key_units); k++) {
            json_t *json = json_object_get(parent, text_format(texts, "%s%s", key, key_units[k]));
            struct setting_value value;
            if (json != NULL && setting_parse(setting,
                                              text_format(texts,
                                                          "%s%s",
                                                          text_of_json(texts, setting, json),
                                                          key_units[k] + (k > 0)),
                                              &value)) {
                values[i] = value;
            }
        }
    }
    return values;
}

void settings_change_json(const struct settings *settings,
                          uint32_t index,
                          struct setting_value value,
                          json_t *root)
{
    const struct setting *setting = &settings->items[index];
    json_t *section = section_of(settings, setting, root);
    const char *key = NULL;
    json_t *parent = parent_of(section, setting, false, &key);
    for (size_t k = 0; k < (setting->type == FIELD_TYPE_DURATION ? ARRAY_COUNT(key_units) : 1);
         k++) {
        (void)json_object_del(parent, text_format(settings->texts, "%s%s", key, key_units[k]));
    }
    if (section != NULL && value.given) {
        put(section, setting, value);
    }
}
