/* Raises the option of a violated constraint in a copy of the scenario, and probes the copy. */
#include "sim/claims/timing/remedy.h"

#include <jansson.h>

#include <stdlib.h>
#include <string.h>

/* The next larger value with one significant digit in its natural unit: 28 min gives 30 min. */
static nanos round_above(nanos value)
{
    static const nanos units[] = {SECONDS(1), MINUTES(1), HOURS(1), DAYS(1)};
    nanos step = MS(1);
    for (size_t i = 0; i < ARRAY_COUNT(units) && units[i] <= value; i++) {
        step = units[i];
    }
    while (value / step >= 10) {
        step *= 10;
    }
    return nanos_mul(step, value / step + 1);
}

/* The sink or model in the JSON that has the option, or NULL. A term with a key of its own names
 * an option of the other side. */
static json_t *
holder_of(json_t *root, const struct scenario *scenario, const struct timing_constraint *constraint)
{
    const struct run_config *config = &scenario->config;
    const bool is_sink_rule = strcmp(constraint->owner, config->job.sink->name) == 0;
    if (is_sink_rule == (constraint->timing->left[0].key == NULL)) {
        return json_object_get(root, "sink");
    }
    const char *name = is_sink_rule ? config->services[config->facts.target_service].type->name
                                    : constraint->owner;
    json_t *models = json_object_get(root, "models");
    for (size_t i = 0; i < json_array_size(models); i++) {
        const char *type = json_string_value(json_object_get(json_array_get(models, i), "type"));
        if (type != NULL && strcmp(type, name) == 0) {
            return json_array_get(models, i);
        }
    }
    return NULL;
}

static bool
set_option(struct text_pool *texts, json_t *holder_or_null, const char *key, nanos value)
{
    if (json_object_get(holder_or_null, "options") == NULL &&
        json_object_set_new(holder_or_null, "options", json_object()) != 0) {
        return false;
    }
    json_t *options = json_object_get(holder_or_null, "options");
    (void)json_object_del(options, text_format(texts, "%s_ns", key));
    return json_object_set_new(options,
                               text_format(texts, "%s_ms", key),
                               json_integer((json_int_t)(value / NANOS_PER_MS))) == 0;
}

bool timing_remedy_find(struct text_pool *texts,
                        const struct timing_source *source,
                        const struct scenario *scenario,
                        const struct timing_constraint *constraint,
                        uint32_t runs_max,
                        struct timing_remedy *remedy)
{
    if (constraint->left_count != 1 || constraint->timing->left[0].fact != SINK_TIMING_OPTION) {
        return false;
    }
    nanos needed = 0;
    for (uint32_t i = 0; i < constraint->right_count; i++) {
        needed = nanos_add(needed, constraint->right[i].value);
    }
    const nanos value = round_above(constraint->timing->or_equal ? nanos_sub(needed, 1) : needed);
    json_t *root = json_loadb((const char *)source->json.data, source->json.size, 0, NULL);
    const bool is_set =
        set_option(texts, holder_of(root, scenario, constraint), constraint->left[0].name, value);
    char *json = is_set ? json_dumps(root, JSON_COMPACT) : NULL;
    json_decref(root);
    if (json == NULL) {
        return false;
    }
    const struct timing_source changed = {bytes_of_text(json), source->options};
    struct scenario_fault fault = {{0}};
    struct timing_shown shown;
    const enum err err = timing_probe(texts, &changed, constraint, runs_max, &shown, &fault);
    free(json);
    *remedy = (struct timing_remedy){value, shown.runs};
    return err == ERR_OK && !shown.is_shown && shown.anyway[0] == '\0' && shown.all_tried;
}
