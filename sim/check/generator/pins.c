/* From options of the command line to pinned settings. */
#include "sim/check/generator/pins.h"

#include "scenarios/read/contracts/type.h"
#include "scenarios/read/flink/settings.h"
#include "sim/check/plan/plan.h"

#include <inttypes.h>
#include <string.h>

static bool pin(struct settings *settings, const char *assignment)
{
    const char *problem = settings_pin(settings, assignment);
    if (problem != NULL) {
        complain("check: \"%s\": %s", assignment, problem);
    }
    return problem == NULL;
}

static bool pin_field(struct settings *settings, const char *path, const char *value_or_null)
{
    return value_or_null == NULL ||
           pin(settings, text_format(settings->texts, "%s=%s", path, value_or_null));
}

/* The value at a dotted path as text, or NULL. */
static const char *text_at(struct text_pool *texts, json_t *json, const char *path)
{
    while (*path != '\0') {
        const size_t size = strcspn(path, ".");
        json = json_object_getn(json, path, size);
        path += path[size] == '.' ? size + 1 : size;
    }
    if (json_is_boolean(json)) {
        return json_is_true(json) ? "true" : "false";
    }
    return json_is_integer(json) ? text_format(texts, "%lld", (long long)json_integer_value(json))
                                 : json_string_value(json);
}

/* The limit on restarts is left out: generated runs have far more faults than a real job meets, and
 * a job that has used up its restarts says nothing about its sink. */
static bool pin_overlay(struct settings *settings, struct bytes overlay)
{
    json_t *root = json_loadb((const char *)overlay.data, overlay.size, 0, NULL);
    json_t *restart = json_object_get(json_object_get(root, "engine"), "restart");
    (void)json_object_del(restart, "attempts");
    (void)json_object_del(restart, "strategy");
    const char *runtime = text_at(settings->texts, root, "engine.runtime");
    if (runtime != NULL && strcmp(runtime, "batch") == 0) { /* where Flink takes no checkpoints */
        (void)json_object_del(json_object_get(root, "engine"), "checkpoint");
    }
    bool is_good = true;
    for (uint32_t i = 0; i < settings->count && is_good; i++) {
        const struct setting *setting = &settings->items[i];
        const char *unit = setting->type == FIELD_TYPE_DURATION ? "_ms" : "";
        const char *path = text_format(settings->texts, "%s%s", setting->path, unit);
        is_good = pin_field(settings, path, text_at(settings->texts, root, path));
    }
    json_decref(root);
    return is_good;
}

/* As in Flink, the SET statements of a SQL job override the cluster's configuration. That is the
 * distribution's, unless --flink-config names another. */
static bool
pin_table(struct settings *settings, const struct session *session, const struct sql_table *table)
{
    const struct flink_entry *last = NULL;
    for (size_t i = 0; i < table->setting_count; i++) {
        const struct sql_setting *setting = &table->settings[i];
        const bool is_set = setting->place[0] != '\0';
        const struct flink_entry entry = {.key = setting->key,
                                          .value_or_null = setting->value,
                                          .line = i + 1,
                                          .place_or_null =
                                              is_set ? setting->place : "Flink's conf"};
        if (is_set || session->flink_overlay.size == 0) {
            last = flink_entry_add(settings->texts, last, entry);
        }
    }
    struct flink_settings found = {0};
    flink_settings_of_entries(settings->texts, last, &found);
    if (found.report[0] != '\0') {
        (void)fprintf(stderr, "Flink settings from %s:\n%s", session->options->sink, found.report);
    }
    bool is_good = pin_overlay(settings, found.overlay);
    for (size_t i = 0; i < table->pins.count && is_good; i++) {
        is_good = pin(settings, table->pins.items[i]);
    }
    return is_good;
}

/* Flink refuses such a job, and here it would never end. */
static bool is_unbounded_batch(const struct settings *settings)
{
    const struct setting *runtime = settings_at(settings, "engine.runtime");
    const struct setting *bounded = settings_at(settings, "engine.bounded");
    return runtime->pinned && strcmp(runtime->initial.text, "batch") == 0 && bounded->pinned &&
           strcmp(bounded->initial.text, "false") == 0;
}

bool pins_apply(struct settings *settings, const struct session *session)
{
    const struct options *options = session->options;
    const char *profile = options->given[OPTION_PROFILE] ? profile_name(options->profile) : NULL;
    const struct hosted_type *type = hosted_type_of(settings->sink);
    const bool is_key_declared = type != NULL && type->declared.follows_key_flag;
    bool is_good =
        (session->flink_overlay.size == 0 || pin_overlay(settings, session->flink_overlay)) &&
        (type == NULL || type->sql_or_null == NULL ||
         pin_table(settings, session, type->sql_or_null)) &&
        plan_pin_accepted(settings, options) && pin_field(settings, "profile", profile) &&
        pin_field(settings, "workload.file", options->records) &&
        pin_field(settings, "workload.schema", options->schema) &&
        pin_field(settings, "workload.key", is_key_declared ? NULL : options->key);
    if (is_good && options->recovery_window != 0) {
        is_good = pin(settings,
                      text_format(settings->texts,
                                  "sink.recovery_window=%" PRIu64 "ns",
                                  options->recovery_window));
    }
    for (size_t i = 0; i < options->set_count && is_good; i++) {
        is_good = pin(settings, options->sets[i]);
    }
    if (is_good && is_unbounded_batch(settings)) {
        complain(
            "check: engine.runtime=batch needs an input that ends, but engine.bounded is false");
        return false;
    }
    return is_good;
}
