/* Names are in camel case, 64-bit integers are strings, enums are words, and labels are an object. */
#include "models/wire/rest/bigquery_json.h"

#include "models/wire/json_text.h"
#include "models/wire/rest/http_route.h"
#include "sim/os/seeds.h"
#include "sim/os/words.h"
#include "sinks/port/fields.h"

#include <ctype.h>
#include <inttypes.h>
#include <strings.h>

#define NAME_SIZE    64u
#define MESSAGES_MAX 100000u /* far above the columns of a table */

const struct bigquery_name bigquery_type_names[BIGQUERY_FIELD_TYPE_END] = {
    [BIGQUERY_FIELD_TYPE_NONE] = {"TYPE_UNSPECIFIED", "", 0},
    [BIGQUERY_FIELD_STRING] = {"STRING", "", 1},
    [BIGQUERY_FIELD_INTEGER] = {"INTEGER", "INT64", 2},
    [BIGQUERY_FIELD_FLOAT] = {"FLOAT", "FLOAT64", 3},
    [BIGQUERY_FIELD_RECORD] = {"RECORD", "STRUCT", 4},
    [BIGQUERY_FIELD_BYTES] = {"BYTES", "", 5},
    [BIGQUERY_FIELD_BOOLEAN] = {"BOOLEAN", "BOOL", 6},
    [BIGQUERY_FIELD_TIMESTAMP] = {"TIMESTAMP", "", 7},
    [BIGQUERY_FIELD_DATE] = {"DATE", "", 8},
    [BIGQUERY_FIELD_TIME] = {"TIME", "", 9},
    [BIGQUERY_FIELD_DATETIME] = {"DATETIME", "", 10},
    [BIGQUERY_FIELD_GEOGRAPHY] = {"GEOGRAPHY", "", 11},
    [BIGQUERY_FIELD_NUMERIC] = {"NUMERIC", "DECIMAL", 12},
    [BIGQUERY_FIELD_BIGNUMERIC] = {"BIGNUMERIC", "BIGDECIMAL", 13},
    [BIGQUERY_FIELD_INTERVAL] = {"INTERVAL", "", 14},
    [BIGQUERY_FIELD_JSON] = {"JSON", "", 15},
    [BIGQUERY_FIELD_RANGE] = {"RANGE", "", 16},
};

const struct bigquery_name bigquery_mode_names[BIGQUERY_FIELD_MODE_END] = {
    [BIGQUERY_FIELD_NULLABLE] = {"NULLABLE", "", 1},
    [BIGQUERY_FIELD_REQUIRED] = {"REQUIRED", "", 2},
    [BIGQUERY_FIELD_REPEATED] = {"REPEATED", "", 3},
};

static const struct bigquery_name create_names[] = {
    [BIGQUERY_CREATE_IF_NEEDED] = {"CREATE_IF_NEEDED", "", 0},
    [BIGQUERY_CREATE_NEVER] = {"CREATE_NEVER", "", 0},
};

static const struct bigquery_name write_names[] = {
    [BIGQUERY_WRITE_APPEND] = {"WRITE_APPEND", "", 0},
    [BIGQUERY_WRITE_EMPTY] = {"WRITE_EMPTY", "", 0},
    [BIGQUERY_WRITE_TRUNCATE] = {"WRITE_TRUNCATE", "", 0},
    [BIGQUERY_WRITE_TRUNCATE_DATA] = {"WRITE_TRUNCATE_DATA", "", 0},
};

static const struct bigquery_name format_names[] = {
    [BIGQUERY_AVRO] = {"AVRO", "", 0},
    [BIGQUERY_PARQUET] = {"PARQUET", "", 0},
    [BIGQUERY_JSON_LINES] = {"NEWLINE_DELIMITED_JSON", "", 0},
    [BIGQUERY_CSV] = {"CSV", "", 0},
};

/* Some numbers have no name. */
static const struct bigquery_name *names_of(const struct port_field *field, uint32_t *count)
{
    static const struct {
        const char *field;
        const struct bigquery_name *names;
        uint32_t count;
    } enums[] = {
        {"type", bigquery_type_names, BIGQUERY_FIELD_TYPE_END},
        {"mode", bigquery_mode_names, BIGQUERY_FIELD_MODE_END},
        {"create_disposition", create_names, ARRAY_COUNT(create_names)},
        {"write_disposition", write_names, ARRAY_COUNT(write_names)},
        {"source_format", format_names, ARRAY_COUNT(format_names)},
    };
    for (size_t i = 0; i < ARRAY_COUNT(enums); i++) {
        if (strcmp(field->name, enums[i].field) == 0) {
            *count = enums[i].count;
            return enums[i].names;
        }
    }
    UNREACHABLE();
}

static const char *camel_case(const char *name, char result[NAME_SIZE])
{
    size_t size = 0;
    CHECK(strlen(name) < NAME_SIZE);
    for (const char *at = name; *at != '\0'; at++) {
        if (*at != '_') {
            result[size++] = (char)(at != name && at[-1] == '_' ? toupper(*at) : *at);
        }
    }
    result[size] = '\0';
    return result;
}

/* NOLINTBEGIN(misc-no-recursion): messages nest at most PORT_NESTING_MAX deep */

/* --- reading ----------------------------------------------------------------------------------- */

struct bytes bigquery_json_text(struct text_pool *scratch, json_t *json)
{
    return bytes_of_text(text_copy(scratch, json_string_bytes(json)));
}

/* The port has bits where the API has a list of words. */
static bool read_update_options(json_t *list, uint64_t *bits)
{
    for (size_t i = 0; i < json_array_size(list); i++) {
        const struct bytes word = json_string_bytes(json_array_get(list, i));
        if (words_equal(word, "ALLOW_FIELD_ADDITION")) {
            *bits |= BIGQUERY_ALLOW_FIELD_ADDITION;
        } else if (words_equal(word, "ALLOW_FIELD_RELAXATION")) {
            *bits |= BIGQUERY_ALLOW_FIELD_RELAXATION;
        } else {
            return false;
        }
    }
    return json_is_array(list);
}

static bool read_number(const struct port_field *field, json_t *json, uint64_t *number)
{
    const char *text = json_string_value(json);
    if (strcmp(field->name, "schema_update_options") == 0) {
        return read_update_options(json, number);
    }
    if (field->type == PORT_BOOL) {
        *number = json_is_true(json);
        return json_is_boolean(json);
    }
    if (field->type != PORT_ENUM) {
        *number = (uint64_t)json_integer_value(json);
        return json_is_integer(json) || (text != NULL && number_parse(text, number) == ERR_OK);
    }
    uint32_t count = 0;
    const struct bigquery_name *names = names_of(field, &count);
    for (*number = 0; text != NULL && *number < count; ++*number) {
        const struct bigquery_name *name = &names[*number];
        if (name->text != NULL &&
            (strcasecmp(text, name->text) == 0 || strcasecmp(text, name->alias) == 0)) {
            return true;
        }
    }
    return false;
}

static bool read_item(struct bigquery_reading *reading,
                      const struct port_field *field,
                      json_t *json,
                      uint8_t *place)
{
    if (field_is_nested(field)) {
        const void *inner = bigquery_from_json(reading, field->message, json);
        memcpy(place, &inner, sizeof(inner));
        return json_is_object(json);
    }
    if (field_is_scalar(field)) {
        uint64_t number = 0;
        const bool is_valid = read_number(field, json, &number);
        item_set_scalar(field, place, number);
        return is_valid;
    }
    /* The bounds of a range partitioning are texts here, and some clients send them as numbers. */
    const struct bytes text =
        json_is_integer(json)
            ? bytes_of_text(
                  text_format(reading->scratch, "%" JSON_INTEGER_FORMAT, json_integer_value(json)))
            : bigquery_json_text(reading->scratch, json);
    memcpy(place, &text, sizeof(text));
    return json_is_string(json) || json_is_integer(json);
}

static bool read_list(struct bigquery_reading *reading,
                      const struct port_field *field,
                      json_t *array,
                      uint8_t *place)
{
    const size_t size = field_layout(field).size;
    uint8_t *data = text_memory(reading->scratch, json_array_size(array), size);
    const struct field_items items = {data, narrow_u32(json_array_size(array))};
    bool is_valid = json_is_array(array) && items.count <= MESSAGES_MAX;
    for (uint32_t i = 0; is_valid && reading->error_or_null == NULL && i < items.count; i++) {
        is_valid = read_item(reading, field, json_array_get(array, i), data + i * size);
    }
    memcpy(place, &items, sizeof(items));
    return is_valid;
}

static bool read_field(struct bigquery_reading *reading,
                       const struct port_field *field,
                       json_t *json,
                       uint8_t *place)
{
    if (field->message != &bigquery_label_message) {
        return (field_is_repeated(field) ? read_list : read_item)(reading, field, json, place);
    }
    json_t *entries = json_array();
    for (void *at = json_object_iter(json); at != NULL; at = json_object_iter_next(json, at)) {
        (void)json_array_append_new(
            entries,
            json_pack(
                "{s:s,s:O}", "key", json_object_iter_key(at), "value", json_object_iter_value(at)));
    }
    const bool is_valid = json_is_object(json) && read_list(reading, field, entries, place);
    json_decref(entries);
    return is_valid;
}

void *bigquery_from_json(struct bigquery_reading *reading,
                         const struct port_message *message,
                         json_t *json)
{
    uint8_t *value = text_memory(reading->scratch, 1, message->size);
    if (++reading->depth >= PORT_NESTING_MAX || ++reading->message_count > MESSAGES_MAX) {
        reading->error_or_null = "the body is nested too deeply or has too many objects";
    }
    for (uint16_t i = 0; i < message->field_count && reading->error_or_null == NULL; i++) {
        const struct port_field *field = &message->fields[i];
        char name[NAME_SIZE];
        json_t *member = json_object_get(json, camel_case(field->name, name));
        if (member != NULL && !json_is_null(member) &&
            !read_field(reading, field, member, value + field->offset) &&
            reading->error_or_null == NULL) {
            reading->error_or_null =
                text_format(reading->scratch,
                            "Invalid value for %s: %s",
                            name,
                            json_is_string(member) ? json_string_value(member) : "wrong JSON type");
        }
    }
    reading->depth--;
    return value;
}

/* --- writing ----------------------------------------------------------------------------------- */

static json_t *item_json(const struct port_field *field, const uint8_t *item)
{
    uint32_t count = 0;
    if (field_is_nested(field)) {
        return bigquery_to_json(field->message, item_message(item));
    }
    if (field->type == PORT_ENUM) {
        return json_string(names_of(field, &count)[item_scalar(field, item)].text);
    }
    return field_is_scalar(field) ? json_sprintf("%" PRId64, (int64_t)item_scalar(field, item))
                                  : http_text(item_bytes(item));
}

static json_t *list_json(const struct port_field *field, struct field_items items)
{
    json_t *list = field->message == &bigquery_label_message ? json_object() : json_array();
    for (uint32_t i = 0; i < items.count; i++) {
        const uint8_t *item = field_item(field, items, i);
        if (json_is_array(list)) {
            (void)json_array_append_new(list, item_json(field, item));
        } else {
            const struct bigquery_label *label = (const void *)item_message(item);
            (void)json_object_setn_new(
                list, (const char *)label->key.data, label->key.size, http_text(label->value));
        }
    }
    return list;
}

json_t *bigquery_to_json(const struct port_message *message, const void *value)
{
    json_t *object = json_object();
    for (uint16_t i = 0; i < message->field_count; i++) {
        const struct port_field *field = &message->fields[i];
        const struct field_items items = field_items(field, value);
        char name[NAME_SIZE];
        if (items.count > 0 || field->type == PORT_ENUM) { /* NULLABLE is 0 */
            (void)json_object_set_new(object,
                                      camel_case(field->name, name),
                                      field_is_repeated(field) ? list_json(field, items)
                                                               : item_json(field, items.data));
        }
    }
    return object;
}

/* NOLINTEND(misc-no-recursion) */
