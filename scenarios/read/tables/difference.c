/* Explains a stored row that matches no record: finds the record that differs from it in the fewest
 * fields, and names the first of them. Both sides are JSON as row_json_print writes it. */
#include "models/bigquery/values/row_json.h"
#include "models/values/json_span.h"
#include "scenarios/read/tables/user_table.h"

#include <stdlib.h>

#define SHOWN_MAX 40u /* bytes of a value */

struct comparison {
    uint32_t count; /* of fields that differ */
    struct field_error first;
    struct bytes expected; /* empty: NULL */
    struct bytes found;
};

/* Take the member of a key, which is mostly the next one. Empty: there is none. */
static struct bytes take_member(struct bytes object, struct bytes *rest, struct bytes wanted)
{
    struct bytes starts[] = {*rest, object};
    struct bytes key = {0};
    struct bytes value = {0};
    for (size_t i = 0; i < ARRAY_COUNT(starts); i++) {
        while (span_next_member(&starts[i], &key, &value)) {
            if (bigquery_names_equal(key, wanted)) {
                *rest = starts[i];
                return value;
            }
        }
    }
    return (struct bytes){0};
}

/* NOLINTBEGIN(misc-no-recursion): valid columns are at most BIGQUERY_NESTING_MAX deep */
static void compare(struct comparison *comparison, struct bytes expected, struct bytes found);

static void compare_member(struct comparison *comparison,
                           struct bytes key,
                           struct bytes expected,
                           struct bytes found)
{
    const bool is_first = comparison->count == 0;
    compare(comparison, expected, found);
    if (is_first && comparison->count > 0) {
        (void)field_error_within(&comparison->first, span_raw(key));
    }
}

static void
compare_objects(struct comparison *comparison, struct bytes expected, struct bytes found)
{
    struct bytes key = {0};
    struct bytes value = {0};
    for (struct bytes rest = expected, other = found; span_next_member(&rest, &key, &value);) {
        compare_member(comparison, key, value, take_member(found, &other, key));
    }
    for (struct bytes rest = found, other = expected; span_next_member(&rest, &key, &value);) {
        if (take_member(expected, &other, key).size == 0) {
            compare_member(comparison, key, (struct bytes){0}, value);
        }
    }
}

static void compare(struct comparison *comparison, struct bytes expected, struct bytes found)
{
    if (bytes_equal(expected, found)) {
        return;
    }
    if (span_is(expected, '{') && span_is(found, '{')) {
        compare_objects(comparison, expected, found);
    } else if (span_is(expected, '[') && span_is(found, '[')) {
        for (bool has_more = true; has_more;) {
            struct bytes items[2] = {{0}};
            has_more = span_next_item(&expected, &items[0]);
            has_more = span_next_item(&found, &items[1]) || has_more;
            compare(comparison, items[0], items[1]);
        }
    } else if (comparison->count++ == 0) {
        comparison->expected = expected;
        comparison->found = found;
    }
}
/* NOLINTEND(misc-no-recursion) */

static void put_value(struct byte_writer *writer, struct bytes value)
{
    size_t size = value.size < SHOWN_MAX ? value.size : SHOWN_MAX;
    while (size < value.size && (value.data[size] & 0xc0) == 0x80) {
        size--;
    }
    byte_writer_bytes(writer, (struct bytes){value.data, size});
    byte_writer_text(writer, value.size == 0 ? "NULL" : size < value.size ? "..." : "");
}

void user_table_explain(const void *context, struct bytes found, struct byte_writer *writer)
{
    const struct user_table *table = context;
    const struct byte_writer start = *writer;
    uint32_t fewest = UINT32_MAX;
    for (uint32_t i = 0; i < table->row_count; i++) {
        struct comparison comparison = {.first = {.problem = "found "}};
        struct byte_writer expected = {0};
        row_json_print(table->schema->fields, table->rows[i], &expected);
        uint8_t *text = table->rows[i].data == NULL ? NULL : malloc(expected.size);
        if (text == NULL) {
            continue;
        }
        byte_writer_init(&expected, text, expected.size);
        row_json_print(table->schema->fields, table->rows[i], &expected);
        compare(&comparison, byte_writer_view(&expected), found);
        if (comparison.count < fewest) {
            fewest = comparison.count;
            *writer = start;
            if (fewest > 0) {
                field_error_write(&comparison.first, writer);
                put_value(writer, comparison.found);
                byte_writer_text(writer, ", expected ");
                put_value(writer, comparison.expected);
                byte_writer_text(writer, " (nearest: record ");
                byte_writer_decimal(writer, i + 1);
                byte_writer_text(writer, ")");
            }
        }
        free(text);
    }
}
