#include "scenarios/read/workers/columns.h"

#include "models/values/json_span.h"
#include "models/wire/json_text.h"
#include "sim/os/words.h"
#include "sinks/port/bigquery_columns.h"

#include <string.h>

#define INTEGER_SIZE_MAX 18u

static const char *type_of(struct bytes value)
{
    if (span_is(value, '"') || span_is(value, 'n')) {
        return "STRING";
    }
    if (span_is(value, '{')) {
        return "RECORD";
    }
    if (span_is(value, 't') || span_is(value, 'f')) {
        return "BOOLEAN";
    }
    bool is_whole = value.size <= INTEGER_SIZE_MAX;
    for (size_t i = 0; i < value.size; i++) {
        is_whole &= strchr(".eE", value.data[i]) == NULL;
    }
    return is_whole ? "INTEGER" : "FLOAT";
}

static const char *wider_type(struct bytes before, const char *type)
{
    if (before.size == 0 || words_equal(before, type) || strcmp(type, "RECORD") == 0) {
        return type;
    }
    const bool are_numbers = words_contain("INTEGER FLOAT", before) &&
                             words_contain("INTEGER FLOAT", bytes_of_text(type));
    return words_equal(before, "RECORD") ? "RECORD" : are_numbers ? "FLOAT" : "STRING";
}

static json_t *column_named(json_t *columns, struct bytes name)
{
    for (size_t i = 0; i < json_array_size(columns); i++) {
        json_t *column = json_array_get(columns, i);
        if (bigquery_names_equal(json_string_bytes(json_object_get(column, "name")), name)) {
            return column;
        }
    }
    json_t *column = json_pack("{s:s%}", "name", (const char *)name.data, name.size);
    return json_array_append_new(columns, column) == 0 ? column : NULL;
}

/* NOLINTBEGIN(misc-no-recursion): at most BIGQUERY_NESTING_MAX records deep */
static void add_members(json_t *columns, struct bytes object, uint32_t depth);

static void add_value(json_t *column, struct bytes value, uint32_t depth)
{
    const struct bytes before = json_string_bytes(json_object_get(column, "type"));
    if (before.size == 0 || !span_is(value, 'n')) {
        (void)json_object_set_new(column, "type", json_string(wider_type(before, type_of(value))));
    }
    if (span_is(value, '{') && depth < BIGQUERY_NESTING_MAX) {
        if (json_object_get(column, "fields") == NULL) {
            (void)json_object_set_new(column, "fields", json_array());
        }
        add_members(json_object_get(column, "fields"), value, depth + 1);
    }
}

static void add_members(json_t *columns, struct bytes object, uint32_t depth)
{
    struct bytes name = {0};
    struct bytes value = {0};
    while (span_next_member(&object, &name, &value)) {
        json_t *column = column_named(columns, span_raw(name));
        if (span_is(value, '[')) {
            (void)json_object_set_new(column, "mode", json_string("REPEATED"));
            for (struct bytes item = {0}; span_next_item(&value, &item);) {
                add_value(column, item, depth);
            }
            value = BYTES_LITERAL("null"); /* an empty array still needs a type */
        }
        add_value(column, value, depth);
    }
}
/* NOLINTEND(misc-no-recursion) */

bool columns_add_row(json_t *columns, struct bytes row)
{
    json_t *before = json_deep_copy(columns);
    if (span_is(span_parse(row), '{')) {
        add_members(columns, span_parse(row), 0);
    }
    const bool has_changed = !json_equal(before, columns);
    json_decref(before);
    return has_changed;
}
