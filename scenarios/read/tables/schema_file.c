/* Keys that do not affect which rows a table takes, such as policyTags, are ignored. */
#include "scenarios/read/tables/schema_file.h"

#include "models/bigquery/values/cell.h"
#include "scenarios/read/text_file.h"
#include "scenarios/read/workers/descriptions/document_google.h"
#include "scenarios/read/workers/descriptions/document_syntax.h"

#include <stdlib.h>

#define FILE_SIZE_MAX ((size_t)64 << 20)
#define DEPTH_MAX     64u /* each level of RECORD takes two of JSON */
#define NO_MEMORY     "out of memory"

struct parser {
    struct scenario_store *memory;
    struct field_error error;
    char problem[48];
};

static json_t *member(json_t *object, const char *key)
{
    json_t *value = json_object_get(object, key);
    return json_is_null(value) ? NULL : value;
}

static struct bytes text_at(json_t *object, const char *key)
{
    return json_string_bytes(member(object, key));
}

/* The REST API writes 64-bit numbers as strings. Negative: it is no count. */
static int64_t count_at(json_t *object, const char *key)
{
    json_t *value = member(object, key);
    int64_t count = json_integer_value(value);
    return value == NULL || json_is_integer(value) ||
                   decimal_parse_i64(json_string_bytes(value), 0, &count)
               ? count
               : -1;
}

static uint32_t mode_at(json_t *object)
{
    static const char *const names[] = {"NULLABLE", "REQUIRED", "REPEATED"};
    json_t *value = member(object, "mode");
    const bool is_given =
        value != NULL && !(json_is_string(value) && json_string_length(value) == 0);
    uint32_t mode = 0;
    while (is_given && mode < ARRAY_COUNT(names) &&
           !bigquery_names_equal(json_string_bytes(value), bytes_of_text(names[mode]))) {
        mode++;
    }
    return mode;
}

/* A misspelt "mode" would silently make a column NULLABLE. */
static bool check_keys(struct parser *parser, json_t *object)
{
    static const char *const keys[] = {"mode", "maxLength", "precision", "scale"};
    for (void *at = json_object_iter(object); at != NULL; at = json_object_iter_next(object, at)) {
        const char *key = json_object_iter_key(at);
        for (size_t i = 0; i < ARRAY_COUNT(keys); i++) {
            if (strcmp(key, keys[i]) != 0 &&
                bigquery_names_equal(bytes_of_text(key), bytes_of_text(keys[i]))) {
                return field_error_set(
                    &parser->error, "keys are case-sensitive: mode, maxLength, precision, scale");
            }
        }
    }
    return true;
}

/* NOLINTBEGIN(misc-no-recursion): depth stops just past BIGQUERY_NESTING_MAX */
static bool
read_columns(struct parser *parser, json_t *list, uint32_t depth, struct port_list *columns);

static bool read_column(struct parser *parser, json_t *object, uint32_t depth, const void **item)
{
    struct {
        struct bigquery_table_field_schema column;
        struct bigquery_field_element_type element;
    } *made = scenario_take(parser->memory, sizeof(*made));
    if (made == NULL) {
        return field_error_set(&parser->error, NO_MEMORY);
    }
    const uint32_t type = cell_type_named(text_at(object, "type"));
    made->element.type = cell_type_named(text_at(member(object, "rangeElementType"), "type"));
    made->column = (struct bigquery_table_field_schema){
        .name = text_at(object, "name"),
        .type = type,
        .mode = mode_at(object),
        .default_value_expression = text_at(object, "defaultValueExpression"),
        .max_length = count_at(object, "maxLength"),
        .precision = count_at(object, "precision"),
        .scale = count_at(object, "scale"),
        .range_element_type = type == BIGQUERY_FIELD_RANGE ? &made->element : NULL,
    };
    *item = &made->column;
    if (type == BIGQUERY_FIELD_TYPE_NONE) {
        return field_error_set(
            &parser->error,
            "unknown or missing type; allowed: STRING, BYTES, INTEGER, FLOAT, NUMERIC, BIGNUMERIC, "
            "BOOLEAN, TIMESTAMP, DATE, TIME, DATETIME, GEOGRAPHY, JSON, INTERVAL, RANGE, RECORD");
    }
    if (made->column.mode == BIGQUERY_FIELD_MODE_END) {
        return field_error_set(&parser->error,
                               "unknown mode; allowed: NULLABLE, REQUIRED, REPEATED");
    }
    return check_keys(parser, object) &&
           (depth > BIGQUERY_NESTING_MAX ||
            read_columns(parser, member(object, "fields"), depth + 1, &made->column.fields));
}

static bool
read_columns(struct parser *parser, json_t *list, uint32_t depth, struct port_list *columns)
{
    const uint32_t count = (uint32_t)json_array_size(list);
    const void **items = scenario_take(parser->memory, count * sizeof(*items));
    if (items == NULL) {
        return field_error_set(&parser->error, NO_MEMORY);
    }
    *columns = (struct port_list){items, count};
    for (uint32_t i = 0; i < count; i++) {
        json_t *object = json_array_get(list, i);
        if (text_at(object, "name").size == 0) {
            (void)snprintf(parser->problem,
                           sizeof(parser->problem),
                           "column %u has no \"name\"",
                           (unsigned)i + 1);
            return field_error_set(&parser->error, parser->problem);
        }
        if (!read_column(parser, object, depth, &items[i])) {
            return field_error_within(&parser->error, text_at(object, "name"));
        }
    }
    return true;
}
/* NOLINTEND(misc-no-recursion) */

enum err schema_file_refuse(struct reader *reader, const struct field_error *error)
{
    char text[SCENARIO_MESSAGE_SIZE] = "";
    struct byte_writer writer;
    byte_writer_init(&writer, (uint8_t *)text, sizeof(text) - 1);
    field_error_write(error, &writer);
    return reader_say(reader, ERR_INVALID, "", "%s", text);
}

enum err schema_file_convert(struct reader *reader,
                             json_t *root,
                             const struct bigquery_table_schema **schema)
{
    json_t *list = member(root, "schema") != NULL ? member(root, "schema") : root;
    list = json_is_object(list) ? member(list, "fields") : list;
    if (json_array_size(list) == 0) {
        return reader_say(
            reader, ERR_INVALID, "", "no columns; allowed: the output of bq show --schema");
    }
    struct parser parser = {.memory = reader->memory};
    struct bigquery_table_schema borrowed = {{0}};
    if (!read_columns(&parser, list, 0, &borrowed.fields) ||
        !bigquery_check_columns(borrowed.fields, &parser.error)) {
        return schema_file_refuse(reader, &parser.error);
    }
    const size_t size = port_clone_size(&bigquery_table_schema_message, &borrowed);
    void *memory = scenario_take(reader->memory, size);
    if (memory == NULL) {
        return reader_out_of_memory(reader);
    }
    *schema = port_clone_into(&bigquery_table_schema_message, &borrowed, memory, size, NULL);
    return ERR_OK;
}

/* The same schema may be in YAML, or have keys such as max_length. */
static enum err parse(struct reader *reader, struct bytes text, json_t **root)
{
    struct text_pool texts = {0};
    struct document document = {.texts = &texts, .path = reader->name};
    const bool is_yaml = document_is_yaml(reader->name, text);
    enum err err = is_yaml ? ERR_OK : reader_parse(reader, text, root);
    const struct document_node *node = err == ERR_OK ? document_parse_one(&document, text) : NULL;
    node = node == NULL ? NULL : document_in_rest_form(&document, node);
    if (document.problem_or_null != NULL) {
        (void)snprintf(
            reader->fault->message, sizeof reader->fault->message, "%s", document.problem_or_null);
        err = ERR_INVALID;
    }
    json_decref(*root);
    *root = NULL;
    if (err == ERR_OK) {
        err = reader_parse(reader, bytes_of_text(document_json(&document, node)), root);
    }
    text_pool_fini(&texts);
    return err;
}

enum err schema_file_load(struct reader *reader,
                          const char *path,
                          struct bytes content,
                          const struct bigquery_table_schema **schema,
                          struct bytes *text_or_null)
{
    struct reader of_file = *reader;
    json_t *root = NULL;
    of_file.name = path;
    of_file.depth_max = DEPTH_MAX;
    struct text_file file;
    enum err err = content.size > 0 ? text_file_decode(content, &file)
                                    : text_file_read(path, FILE_SIZE_MAX, &file);
    err = err == ERR_OK ? parse(&of_file, text_file_bytes(&file), &root)
                        : reader_say(&of_file, err, "", "%s", file.problem);
    text_file_fini(&file);
    if (err != ERR_OK) {
        return err;
    }
    err = schema_file_convert(&of_file, root, schema);
    if (err == ERR_OK && text_or_null != NULL) {
        char *text = json_dumps(root, JSON_COMPACT);
        err = text == NULL ? reader_out_of_memory(reader)
                           : reader_copy(reader, bytes_of_text(text), text_or_null);
        free(text);
    }
    json_decref(root);
    return err;
}
