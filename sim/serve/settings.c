/* Of a scenario, a served run uses the models, the profile, the fault menu and the guarantee of the
 * sink. The client takes the place of everything else. */
#include "sim/serve/settings.h"

#include "scenarios/read/load/scenario_build.h"
#include "scenarios/read/services/catalogue.h"
#include "scenarios/read/text_file.h"
#include "sim/os/words.h"
#include "sim/servers/server.h"

#include <inttypes.h>
#include <stdlib.h>

#define MEMORY_MIB_DEFAULT 2048u
#define MEMORY_MIB_MAX     (SIZE_MAX > UINT32_MAX ? 65536u : 2048u)
#define SCHEMA_SIZE_MAX    ((size_t)16 << 20)
#define CLIENT_SINK        "client"
#define EPOCH_MAX          (CLOCK_BASE * 4)

const char *served_settings_guarantee_name(enum sink_guarantee guarantee)
{
    static const char *const names[] = {
        "none", "at-least-once", "effectively-once", "exactly-once"};
    return names[guarantee];
}

static void put_text(json_t *json, const char *key, const char *text_or_null)
{
    if (text_or_null != NULL) {
        /* Text that is not UTF-8 becomes null, which served_settings_init refuses. */
        json_t *text = json_string(text_or_null);
        (void)json_object_set_new(json, key, text == NULL ? json_null() : text);
    }
}

/* NULL without a real server. */
static const char *service_of(const struct options *options)
{
    const bool is_postgres =
        options->service != NULL
            ? strcmp(options->service, "postgres") == 0
            : options->server != NULL && strncmp(options->server, "mysql:", strlen("mysql:")) != 0;
    if (is_postgres) {
        return options->server != NULL ? server_postgres.service : NULL;
    }
    return options->service != NULL || options->server == NULL ? options->service
                                                               : server_mariadb.service;
}

void served_settings_override(json_t *json, const struct options *options)
{
    put_text(json, "key", options->key);
    put_text(json, "compare", options->compare);
    put_text(
        json, "allow-unjudged", option_is_given(options, OPTION_ALLOW_UNJUDGED) ? "yes" : NULL);
    put_text(json, "guarantee", options->guarantee);
    put_text(json, "destination", options->destination);
    put_text(json, "order-by", options->order_by);
    put_text(json, "added", options->added);
    put_text(json, "changelog", options->changelog);
    put_text(json, "route-by", options->route_by);
    put_text(json, "routes", options->routes);
    put_text(json, "on-failure", options->on_failure);
    put_text(json, "dead-letters", options->dead_letters);
    put_text(json, "faults", options->faults);
    if (json_object_get(json, "service") == NULL && json_object_get(json, "history") == NULL) {
        put_text(json, "service", service_of(options));
    }
    put_text(json, "max-memory", options->max_memory);
    put_text(json, "virtual-time", option_is_given(options, OPTION_VIRTUAL_TIME) ? "yes" : NULL);
    if (option_is_given(options, OPTION_PROFILE)) {
        put_text(json_object_get(json, "scenario"), "profile", profile_name(options->profile));
    }
}

static bool declare_one(json_t *list, struct bytes schema)
{
    struct text_pool texts = {0};
    struct text_file file = {0};
    const char *name = text_copy(&texts, words_split(&schema, '='));
    const char *problem = NULL;
    if (words_skip(&schema, "@")) {
        const char *path = text_copy(&texts, schema);
        problem = text_file_read(path, SCHEMA_SIZE_MAX, &file) == ERR_OK
                      ? NULL
                      : text_format(&texts, "%s: %s", path, file.problem);
        schema = problem == NULL ? text_file_bytes(&file) : schema;
    }
    if (problem == NULL &&
        json_array_append_new(
            list, json_pack("{s:s,s:s}", "name", name, "schema", text_copy(&texts, schema))) != 0) {
        problem = "not valid UTF-8";
    }
    if (problem != NULL) {
        (void)fprintf(stderr, "sinkproof: --create %s\n", problem);
    }
    text_file_fini(&file);
    text_pool_fini(&texts);
    return problem == NULL;
}

static bool begins_with_name(const char *text)
{
    bool begins = strncmp(text, "projects/", strlen("projects/")) == 0;
    for (uint32_t i = 0; i < SERVED_COUNT; i++) {
        struct bytes rest = bytes_of_text(text);
        begins |= served_services[i]->create_by_statements != NULL &&
                  words_skip(&rest, served_services[i]->model->name) && words_skip(&rest, "=");
    }
    return begins;
}

/* A schema may have commas, so only one that is followed by a name ends an item. */
bool served_settings_declare(json_t *json, const char *list_or_null)
{
    json_t *list = json_array();
    bool is_valid = true;
    for (const char *at = list_or_null; is_valid && at != NULL;) {
        const char *end = strchr(at, ',');
        while (end != NULL && !begins_with_name(end + 1)) {
            end = strchr(end + 1, ',');
        }
        is_valid = declare_one(
            list,
            (struct bytes){(const uint8_t *)at, end == NULL ? strlen(at) : (size_t)(end - at)});
        at = end == NULL ? NULL : end + 1;
    }
    (void)json_object_set_new(json, "create", list);
    return is_valid;
}

void served_settings_mark_replay(json_t *json, bool lacks_faults)
{
    put_text(json, "history", lacks_faults ? "seed" : "faults");
}

void served_settings_stamp(json_t *json, const uint64_t *seed_or_null, nanos epoch)
{
    if (seed_or_null != NULL) {
        (void)json_object_set_new(json, "seed", json_sprintf("%" PRIu64, *seed_or_null));
    }
    (void)json_object_set_new(json, "epoch", json_sprintf("%" PRIu64, epoch));
}

static const char *text_of(const json_t *json, const char *key)
{
    return json_string_value(json_object_get(json, key));
}

static bool read_number(const json_t *json, const char *key, uint64_t max, uint64_t *number)
{
    const char *text = text_of(json, key);
    return text == NULL || (number_parse(text, number) == ERR_OK && *number <= max);
}

static enum err read_guarantee(struct reader *reader, struct served_settings *settings)
{
    const char *name = text_of(settings->json, "guarantee");
    for (enum sink_guarantee each = SINK_AT_LEAST_ONCE; name != NULL && each <= SINK_EXACTLY_ONCE;
         each++) {
        if (strcmp(name, served_settings_guarantee_name(each)) == 0) {
            settings->guarantee = each;
            return ERR_OK;
        }
    }
    return name == NULL ? ERR_OK
                        : reader_reject(reader,
                                        ERR_INVALID,
                                        "--guarantee",
                                        name,
                                        "at-least-once, effectively-once, exactly-once");
}

static enum err read_fields(struct reader *reader, struct served_settings *settings)
{
    const char *key = settings->key_or_null;
    const char *list = text_of(settings->json, "compare");
    if (key != NULL && (!keys_parse_names(&settings->texts, key, &settings->key) ||
                        settings->key.count > KEY_FIELDS_MAX)) {
        return reader_reject(reader,
                             ERR_INVALID,
                             "--key",
                             key,
                             "FIELD[=STORED_NAME],... with at most %u fields",
                             KEY_FIELDS_MAX);
    }
    if (key == NULL && (list != NULL || settings->order_by_or_null != NULL)) {
        return reader_say(
            reader, ERR_INVALID, list != NULL ? "--compare" : "--order-by", "needs --key");
    }
    if (list != NULL && !keys_parse_names(&settings->texts, list, &settings->compared)) {
        return reader_reject(
            reader, ERR_INVALID, "--compare", list, "all or FIELD[=STORED_NAME],...");
    }
    settings->compares_all =
        list != NULL && (strcmp(list, "all") == 0 || strncmp(list, "all,", strlen("all,")) == 0);
    return ERR_OK;
}

static enum err read_flags(struct reader *reader, struct served_settings *settings)
{
    json_t *json = settings->json;
    for (void *at = json_object_iter(json); at != NULL; at = json_object_iter_next(json, at)) {
        if (json_is_null(json_object_iter_value(at))) {
            return reader_say(reader, ERR_INVALID, json_object_iter_key(at), "not valid UTF-8");
        }
    }
    uint64_t memory_mib = MEMORY_MIB_DEFAULT;
    if (!read_number(json, "max-memory", MEMORY_MIB_MAX, &memory_mib) || memory_mib == 0) {
        return reader_reject(reader,
                             ERR_INVALID,
                             "--max-memory",
                             text_of(json, "max-memory"),
                             "1 to %u (MiB)",
                             MEMORY_MIB_MAX);
    }
    if (!read_number(json, "seed", UINT64_MAX, &settings->seed) ||
        !read_number(json, "epoch", EPOCH_MAX, &settings->epoch)) {
        return reader_say(reader, ERR_INVALID, "", "the seed or the start time is invalid");
    }
    const char *faults = text_of(json, "faults");
    settings->memory_max = (size_t)memory_mib << 20;
    settings->draws_faults = faults == NULL && text_of(json, "seed") != NULL;
    settings->faults = faults == NULL || strcmp(faults, "none") == 0 ? "" : faults;
    settings->key_or_null = text_of(json, "key");
    settings->order_by_or_null = text_of(json, "order-by");
    settings->has_virtual_time = text_of(json, "virtual-time") != NULL;
    settings->allows_unjudged = text_of(json, "allow-unjudged") != NULL;
    enum err err = read_fields(reader, settings);
    err = err == ERR_OK
              ? served_declarations_read(reader, &settings->texts, json, &settings->declared)
              : err;
    return err == ERR_OK ? read_guarantee(reader, settings) : err;
}

/* Without the unit at its end. */
static size_t stem_size(const char *key)
{
    const char *unit = strrchr(key, '_');
    return unit != NULL && words_contain("ns us ms s", bytes_of_text(unit + 1))
               ? (size_t)(unit - key)
               : strlen(key);
}

/* A duration replaces the default in whichever unit it is given. */
static void override_options(json_t *defaults, json_t *given)
{
    for (void *at = json_object_iter(given); at != NULL; at = json_object_iter_next(given, at)) {
        const char *key = json_object_iter_key(at);
        for (void *old = json_object_iter(defaults); old != NULL;
             old = json_object_iter_next(defaults, old)) {
            const char *old_key = json_object_iter_key(old);
            if (stem_size(old_key) == stem_size(key) &&
                strncmp(old_key, key, stem_size(key)) == 0) {
                (void)json_object_del(defaults, old_key);
                break;
            }
        }
    }
    (void)json_object_update(defaults, given);
}

/* With a real server, --create has one item: its schema. NULL if there is none. */
static const char *server_schema(const json_t *json)
{
    const json_t *first = json_array_get(json_object_get(json, "create"), 0);
    return text_of(json, "service") == NULL ? NULL : text_of(first, "schema");
}

static enum err
read_model(struct reader *reader, json_t *models, uint32_t index, struct served_settings *settings)
{
    const struct model_type *model = served_services[index]->model;
    const struct option_table table = {model->name, model->options, model->option_count};
    json_t *options = json_loads(served_services[index]->default_options, 0, NULL);
    char path[READER_PATH_SIZE] = "";
    for (uint32_t i = 0; i < model->option_count; i++) {
        if (strcmp(model->options[i].key, "compacted") == 0 &&
            text_of(settings->json, "changelog") != NULL) {
            (void)json_object_set_new(options, "compacted", json_true());
        }
    }
    if (index == SERVED_INDEX_server) {
        put_text(options, "ddl", server_schema(settings->json));
    }
    if (served_settings_has_scheme_of(settings, index)) {
        put_text(options, "destinations", settings->destination_or_null);
    }
    for (size_t i = 0; i < json_array_size(models); i++) {
        const json_t *item = json_array_get(models, i);
        if (strcmp(text_of(item, "type"), model->name) == 0) {
            override_options(options, json_object_get(item, "options"));
            (void)snprintf(path, sizeof(path), "models[%zu].options", i);
        }
    }
    const enum err err =
        options_read(reader, path, &table, options, &settings->model_options[index]);
    json_decref(options);
    return err;
}

static enum err
read_models(struct reader *reader, struct fields *fields, struct served_settings *settings)
{
    json_t *models = fields->values[FIELD_MODELS].json;
    enum err err = ERR_OK;
    for (uint32_t i = 0; err == ERR_OK && i < json_array_size(models); i++) {
        err = fields_read_item(reader, FIELD_MODELS, i, json_array_get(models, i), fields);
        const char *type = text_of(json_array_get(models, i), "type");
        if (err == ERR_OK && (type == NULL || catalogue_model(bytes_of_text(type)) == NULL)) {
            err = reader_reject(reader,
                                ERR_INVALID,
                                "models.type",
                                type == NULL ? "missing" : type,
                                "see sinkproof list models");
        }
    }
    for (uint32_t i = 0; err == ERR_OK && i < SERVED_COUNT; i++) {
        err = read_model(reader, models, i, settings);
    }
    return err;
}

static enum err
read_menu(struct reader *reader, const struct fields *fields, struct served_settings *settings)
{
    struct run_config *config = memory_take(sizeof(*config));
    const enum err err =
        build_faults(&(struct build){.reader = reader, .fields = fields, .config = config});
    settings->menu = config->faults;
    settings->menu.kinds &= ~(UINT32_C(1) << FAULT_PAUSE); /* a server cannot stop its client */
    if (!fields->values[FIELD_FAULTS_CAP_TOTAL].given) {
        settings->menu.cap_total =
            0; /* a shared cap would make one resource's faults depend on another's */
    }
    free(config);
    return err;
}

static enum err
read_scenario(struct reader *reader, struct fields *fields, struct served_settings *settings)
{
    /* A scenario for a real client need not name a sink. */
    json_t *scenario = json_object_get(settings->json, "scenario");
    (void)json_object_update_missing_new(
        scenario, json_pack("{s:i,s:{s:s}}", "schema", 1, "sink", "type", CLIENT_SINK));
    enum err err = fields_read(reader, scenario, fields);
    if (err != ERR_OK) {
        return err;
    }
    const struct bytes type = fields->values[FIELD_SINK_TYPE].text;
    const struct sink_type *sink = catalogue_sink(type);
    if (sink != NULL && sink->guarantee != SINK_GUARANTEE_NONE) {
        settings->guarantee = (enum sink_guarantee)sink->guarantee;
    } else if (sink == NULL && !bytes_equal(type, BYTES_LITERAL(CLIENT_SINK))) {
        return reader_reject(
            reader, ERR_INVALID, "sink.type", (const char *)type.data, "see sinkproof list sinks");
    }
    /* A real client should meet what was measured on the real service. */
    settings->profile = fields->values[FIELD_PROFILE].given
                            ? (enum profile)field_number(fields, FIELD_PROFILE)
                            : PROFILE_OBSERVED;
    err = read_menu(reader, fields, settings);
    return err == ERR_OK ? read_models(reader, fields, settings) : err;
}

enum err served_settings_init(struct served_settings *settings,
                              json_t *json,
                              const char *name,
                              struct scenario_fault *fault)
{
    *settings = (struct served_settings){
        .json = json, .epoch = CLOCK_BASE, .guarantee = SINK_AT_LEAST_ONCE};
    const char *history = text_of(json, "history");
    settings->is_replay = history != NULL;
    settings->redraws_faults = history != NULL && strcmp(history, "seed") == 0;
    settings->destination_or_null = text_of(json, "destination");
    struct reader reader = {.name = name, .fault = fault, .memory = &settings->memory};
    if (!json_is_object(json_object_get(json, "scenario"))) {
        return reader_say(&reader, ERR_INVALID, "", "the settings are missing");
    }
    struct fields *fields = memory_take(sizeof(*fields));
    const enum err err = read_scenario(&reader, fields, settings);
    free(fields);
    return err == ERR_OK ? read_flags(&reader, settings) : err;
}

void served_settings_fini(struct served_settings *settings)
{
    scenario_give_all(&settings->memory);
    text_pool_fini(&settings->texts);
}

bool served_settings_has_scheme_of(const struct served_settings *settings, uint32_t service)
{
    const char *scheme = served_services[service]->destination_scheme;
    return scheme != NULL && settings->destination_or_null != NULL &&
           strncmp(settings->destination_or_null, scheme, strlen(scheme)) == 0;
}
