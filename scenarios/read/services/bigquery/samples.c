#include "scenarios/read/services/bigquery/samples.h"

#include "scenarios/read/contracts/rows.h"
#include "scenarios/read/tables/sample_values.h"
#include "scenarios/read/tables/schema_file.h"

/* NOLINTBEGIN(misc-no-recursion): a valid schema nests at most BIGQUERY_NESTING_MAX deep */
static const char *object_of(struct text_pool *pool, struct port_list columns, uint32_t index);

/* A column with a length or precision gets a value that fits any. */
static const char *
value_of(struct text_pool *pool, const struct bigquery_table_field_schema *column, uint32_t index)
{
    if (column->type == BIGQUERY_FIELD_RECORD) {
        return object_of(pool, column->fields, index);
    }
    if (column->range_element_type != NULL) {
        const char *const *bounds = sample_values[column->range_element_type->type];
        return text_format(pool,
                           "{\"start\":%s,\"end\":%s}",
                           bounds[index % 2],
                           index == SAMPLE_VALUES - 1 ? "null" : bounds[2]);
    }
    if (column->max_length > 0 || column->precision > 0) {
        return column->precision > 0                  ? "\"0\""
               : column->type == BIGQUERY_FIELD_BYTES ? "\"AA==\""
                                                      : "\"a\"";
    }
    return sample_values[column->type][index < SAMPLE_VALUES ? index : SAMPLE_PLAIN];
}

/* NULL: the row leaves it out. A default would replace a missing value, so such a column always has one. */
static const char *
member_of(struct text_pool *pool, const struct bigquery_table_field_schema *column, uint32_t index)
{
    const char *value = value_of(pool, column, index);
    const bool is_empty = index >= SAMPLE_VALUES && column->default_value_expression.size == 0;
    if (column->mode == BIGQUERY_FIELD_REQUIRED) {
        return value;
    }
    if (column->mode == BIGQUERY_FIELD_REPEATED) {
        return is_empty ? "[]"
                        : text_format(pool, "[%s,%s]", value, value_of(pool, column, SAMPLE_PLAIN));
    }
    return !is_empty ? value : index == SAMPLE_NULLS ? "null" : NULL;
}

static const char *object_of(struct text_pool *pool, struct port_list columns, uint32_t index)
{
    const char *members = "";
    for (uint32_t i = 0; i < columns.count; i++) {
        const struct bigquery_table_field_schema *column = columns.items[i];
        const char *value = member_of(pool, column, index);
        if (value != NULL) {
            members = text_format(pool,
                                  "%s%s%s:%s",
                                  members,
                                  members[0] == '\0' ? "" : ",",
                                  text_copy(pool, hosted_quoted(pool, column->name)),
                                  value);
        }
    }
    return text_format(pool, "{%s}", members);
}

/* NOLINTEND(misc-no-recursion) */

/* An invalid schema has no samples. It is reported when the table is made. */
struct bytes bigquery_sample_row(struct text_pool *pool,
                                 const char *schema,
                                 const char *destination,
                                 uint32_t index)
{
    (void)destination;
    struct scenario_store memory = {0};
    struct scenario_fault fault;
    struct reader reader = {.name = "", .memory = &memory, .fault = &fault};
    const struct bigquery_table_schema *table = NULL;
    json_t *root = json_loads(schema, 0, NULL);
    const bool is_valid = index < SAMPLE_COUNT && root != NULL &&
                          schema_file_convert(&reader, root, &table) == ERR_OK;
    const char *row = is_valid ? object_of(pool, table->fields, index) : "";
    json_decref(root);
    scenario_give_all(&memory);
    return bytes_of_text(row);
}
