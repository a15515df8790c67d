/* The schema describes one file, which may inherit: any setting can be absent, or null to remove an
 * inherited value. Rules that involve several fields are left to the reader. */
#include "scenarios/read/load/scenario_schema.h"

#include "scenarios/read/load/scenario_reader.h"
#include "scenarios/read/services/catalogue.h"

#include <stdio.h>

static json_t *with(json_t *schema, const char *key, json_t *value)
{
    (void)json_object_set_new(schema, key, value);
    return schema;
}

static json_t *typed(const char *type)
{
    return json_pack("{s:[s,s]}", "type", type, "null");
}

static json_t *closed_object(void)
{
    json_t *schema = with(typed("object"), "additionalProperties", json_false());
    return with(schema, "properties", json_object());
}

static json_t *integer(const struct field *field, uint64_t unit)
{
    const uint64_t min = field->min / unit + (field->min % unit != 0);
    const uint64_t max = field->max / unit;
    json_t *schema = with(typed("integer"), "minimum", json_integer((json_int_t)min));
    return max > INT64_MAX ? schema : with(schema, "maximum", json_integer((json_int_t)max));
}

static json_t *one_of(const char *const *names)
{
    json_t *list = json_array();
    for (size_t i = 0; names[i] != NULL; i++) {
        (void)json_array_append_new(list, json_string(names[i]));
    }
    (void)json_array_append_new(list, json_null());
    return json_pack("{s:o}", "enum", list);
}

static json_t *schema_of(const struct field *field)
{
    switch ((enum field_type)field->type) {
    case FIELD_TYPE_OBJECT:
        return closed_object();
    case FIELD_TYPE_LIST:
        return with(typed("array"), "items", closed_object());
    case FIELD_TYPE_BOOL:
        return typed("boolean");
    case FIELD_TYPE_COUNT:
    case FIELD_TYPE_DURATION:
        return integer(field, 1);
    case FIELD_TYPE_DECIMAL:
        return with(
            integer(field, MODEL_DECIMAL_ONE), "type", json_pack("[s,s]", "number", "null"));
    case FIELD_TYPE_RATIO:
        return with(typed("string"), "pattern", json_string("^[0-9]{1,7}/[0-9]{1,7}$"));
    case FIELD_TYPE_ID:
        return with(typed("string"), "pattern", json_string("^0x[0-9a-f]{1,16}$"));
    case FIELD_TYPE_ENUM:
        return one_of(field->names);
    case FIELD_TYPE_TEXT:
        return with(typed("string"), "maxLength", json_integer((json_int_t)field->max));
    case FIELD_TYPE_LINES:
        return json_pack(
            "{s:[s,s,s],s:{s:s}}", "type", "string", "array", "null", "items", "type", "string");
    case FIELD_TYPE_NAMES:
        return with(typed("array"),
                    "items",
                    field->names == NULL ? json_pack("{s:s}", "type", "string")
                                         : one_of(field->names));
    case FIELD_TYPE_COUNTS:
        return with(typed("array"), "items", integer(field, 1));
    case FIELD_TYPE_CAPS:
        return with(typed("object"), "additionalProperties", integer(field, 1));
    case FIELD_TYPE_OPTIONS:
        return typed("object");
    case FIELD_TYPE_NONE:
        break;
    }
    UNREACHABLE();
}

static json_t *
add_property(json_t *object, const struct field *field, const char *unit, json_t *schema)
{
    char key[READER_PATH_SIZE];
    (void)snprintf(key, sizeof key, "%s%s", field->key, unit);
    with(schema, "description", json_string(field->sentence));
    return json_object_get(with(json_object_get(object, "properties"), key, schema), key);
}

/* Returns the field's schema, which object owns. */
static json_t *add_field(json_t *object, const struct field *field)
{
    const bool is_duration = field->type == FIELD_TYPE_DURATION;
    if (is_duration) {
        add_property(object, field, "_ms", integer(field, NANOS_PER_MS));
    }
    return add_property(object, field, is_duration ? "_ns" : "", schema_of(field));
}

/* NULL if the option has no default that a scenario could state. */
static json_t *default_or_null(const struct sink_option *option, const struct field *field)
{
    if (field->type == FIELD_TYPE_TEXT) {
        return option->fallback_text == NULL ? NULL : json_string(option->fallback_text);
    }
    if (field->type == FIELD_TYPE_BOOL) {
        return json_boolean(option->fallback != 0);
    }
    if (field->type == FIELD_TYPE_ENUM) {
        return json_string(option->names[option->fallback]);
    }
    if (field->type == FIELD_TYPE_OPTIONS || option->fallback < option->min ||
        option->fallback > INT64_MAX) {
        return NULL;
    }
    return field->type == FIELD_TYPE_DECIMAL
               ? json_real((double)option->fallback / (double)MODEL_DECIMAL_ONE)
               : json_integer((json_int_t)option->fallback);
}

/* Define an option table once; returns a new reference to the definition. */
static json_t *define_options(json_t *root, const char *kind, struct option_table table)
{
    char name[READER_PATH_SIZE];
    (void)snprintf(name, sizeof name, "%s-%s", kind, table.owner);
    /* A scenario that changes the type removes the options of the old type with null. */
    json_t *schema =
        with(closed_object(), "additionalProperties", json_pack("{s:s}", "type", "null"));
    for (size_t i = 0; i < table.count; i++) {
        const struct field field = option_as_field(&table.options[i]);
        json_t *property = add_field(schema, &field);
        json_t *fallback = default_or_null(&table.options[i], &field);
        if (fallback != NULL) {
            with(property, "default", fallback);
        }
    }
    with(json_object_get(root, "definitions"), name, schema);
    return json_pack("{s:s+}", "$ref", "#/definitions/", name);
}

/* In an object of "type" and "options", offer this type and check its options. */
static void add_type(json_t *object, const char *type, json_t *options)
{
    json_t *type_schema = json_object_get(json_object_get(object, "properties"), "type");
    if (json_object_get(object, "allOf") == NULL) {
        with(object, "allOf", json_array());
        with(type_schema, "examples", json_array());
    }
    json_t *when =
        json_pack("{s:[s],s:{s:{s:s}}}", "required", "type", "properties", "type", "const", type);
    json_t *then = json_pack("{s:{s:O}}", "properties", "options", options);
    (void)json_array_append_new(json_object_get(object, "allOf"),
                                json_pack("{s:o,s:o}", "if", when, "then", then));
    (void)json_array_append_new(json_object_get(type_schema, "examples"), json_string(type));
}

static void add_sinks(json_t *const schemas[FIELD_COUNT])
{
    for (size_t i = 0; i < catalogue_sink_count; i++) {
        const struct sink_type *sink = catalogue_sinks[i];
        const struct option_table table = {sink->name, sink->options, sink->option_count};
        json_t *options = define_options(schemas[FIELD_ROOT], "sink", table);
        add_type(schemas[FIELD_SINK], sink->name, options);
        add_type(schemas[FIELD_NEXT_SINK], sink->name, options);
        json_decref(options);
    }
}

/* "models" is a list, or an object of options by type. */
static void add_models(json_t *root, json_t *models)
{
    (void)json_object_update_missing_new(models, closed_object());
    (void)json_array_append_new(json_object_get(models, "type"), json_string("object"));
    for (size_t i = 0; i < catalogue_model_count; i++) {
        const struct model_type *model = catalogue_models[i];
        const struct option_table table = {model->name, model->options, model->option_count};
        json_t *options = define_options(root, "model", table);
        add_type(json_object_get(models, "items"), model->name, options);
        with(json_object_get(models, "properties"), model->name, options);
    }
}

json_t *scenario_schema(void)
{
    json_t *root = json_pack("{s:s}", "$schema", "http://json-schema.org/draft-07/schema#");
    with(root, "title", json_string("sinkproof scenario"));
    with(root, "type", json_string("object"));
    /* Visual Studio Code reads these two. */
    with(root, "allowComments", json_true());
    with(root, "allowTrailingCommas", json_true());
    (void)json_object_update_missing_new(root, closed_object());
    with(json_object_get(root, "properties"), "$schema", typed("string"));
    with(root, "definitions", json_object());

    json_t *schemas[FIELD_COUNT] = {[FIELD_ROOT] = root};
    for (size_t i = 1; i < FIELD_COUNT; i++) {
        const struct field *field = &scenario_fields[i];
        json_t *parent = schemas[field->parent];
        const bool is_item = scenario_fields[field->parent].type == FIELD_TYPE_LIST;
        schemas[i] = add_field(is_item ? json_object_get(parent, "items") : parent, field);
    }
    with(schemas[FIELD_VARIANTS], "additionalProperties", json_pack("{s:s}", "$ref", "#"));
    add_sinks(schemas);
    add_models(root, schemas[FIELD_MODELS]);
    return root;
}
