/* What a column allows is read from the rows that the service makes for its schema. */
#include "scenarios/read/contracts/edge_rows.h"

#include "models/values/json_span.h"
#include "scenarios/read/contracts/rows.h"
#include "scenarios/read/contracts/shared_rows.h"
#include "scenarios/read/records/fields.h"
#include "scenarios/read/tables/sample_values.h"
#include "sim/os/words.h"

#include <string.h>

#define LONG_TEXT_SIZE 1100u /* above the usual buffers, and below the limit of any index */

enum edge {
    EDGE_EMPTY = 0,
    EDGE_NULL,
    EDGE_LONG,
    EDGE_COUNT,
};

/* NULL if the field is not compared, or has a role for which check chooses its values. */
static const char *column_of(const struct hosted_type *type, const char *field)
{
    const struct hosted_declarations *declared = &type->declared;
    if (fields_find(type->terms.key, field) != NULL || shared_rows_choose(type, field) ||
        fields_find(type->terms.added, field) != NULL || strcmp(field, declared->version) == 0 ||
        strcmp(field, declared->order_by) == 0 || strcmp(field, declared->route_by) == 0) {
        return NULL;
    }
    for (uint32_t i = 0; i < type->field_count; i++) {
        if (strcmp(type->fields_or_null[i].name, field) == 0) {
            return type->fields_or_null[i].stored_name;
        }
    }
    return type->fields_or_null == NULL ? field : NULL;
}

/* The contract may say that rows with this value are bad or skipped. A missing field counts as null. */
static bool is_marked(const struct hosted_samples *samples, const char *field, enum edge edge)
{
    bool is = false;
    for (uint32_t i = 0; i < samples->count; i++) {
        const struct bytes value = span_member(samples->rows[i], field);
        is |= edge == EDGE_NULL    ? value.size == 0 || span_is(value, 'n')
              : edge == EDGE_EMPTY ? words_equal(value, "\"\"")
                                   : value.size > LONG_TEXT_SIZE / 10;
    }
    return is;
}

static const char *const edge_names[EDGE_COUNT] = {"empty", "null", "long"};

/* A destination of a route may have other columns, so all must agree. */
static bool is_allowed(struct text_pool *pool,
                       const struct hosted_type *type,
                       const char *field,
                       enum edge edge)
{
    const char *column = column_of(type, field);
    bool is = column != NULL && !is_marked(&type->declared.bad, field, edge) &&
              !is_marked(&type->declared.skipped, field, edge);
    for (uint32_t i = 0; is && i < type->declared.destination_count; i++) {
        const char *destination = type->declared.destinations[i];
        const uint32_t index = edge == EDGE_NULL ? SAMPLE_NULLS : SAMPLE_LEAST;
        const struct bytes plain =
            type->service->sample_or_null(pool, type->schema, destination, SAMPLE_PLAIN);
        const struct bytes row =
            type->service->sample_or_null(pool, type->schema, destination, index);
        /* Only a text without a limit has the plain value of a STRING. */
        is = edge == EDGE_NULL
                 ? span_is(span_member(row, column), 'n')
                 : words_equal(span_member(row, column), "\"\"") &&
                       words_equal(span_member(plain, column),
                                   sample_values[BIGQUERY_FIELD_STRING][SAMPLE_PLAIN]);
    }
    return is;
}

static struct bytes with_edge(struct text_pool *pool,
                              const struct hosted_type *type,
                              json_t *unconvertible_or_null,
                              struct bytes sample,
                              enum edge edge)
{
    struct bytes row = sample;
    for (struct bytes quoted = {0}, value = {0}; span_next_member(&sample, &quoted, &value);) {
        const char *field = hosted_row_member_name(pool, quoted);
        if ((edge != EDGE_NULL && !span_is(value, '"')) || strchr(field, '.') != NULL ||
            json_object_get(json_object_get(unconvertible_or_null, edge_names[edge]), field) !=
                NULL ||
            !is_allowed(pool, type, field, edge)) {
            continue;
        }
        row = edge == EDGE_LONG
                  ? hosted_row_pad(pool, row, field, LONG_TEXT_SIZE)
                  : hosted_row_set(
                        pool, row, field, bytes_of_text(edge == EDGE_NULL ? "null" : "\"\""));
    }
    return row;
}

void edge_rows_add(struct text_pool *pool, json_t *hello, struct hosted_type *type)
{
    /* The host of a SQL table makes such rows itself, from the table's own types. */
    if (json_object_get(hello, "sql") != NULL || type->schema[0] == '\0' ||
        type->service->sample_or_null == NULL || (!type->has_own_rows && type->row_count == 1)) {
        return;
    }
    const uint32_t given = type->row_count;
    struct bytes *rows = text_memory(pool, given + EDGE_COUNT, sizeof(*rows));
    memcpy(rows, type->rows, given * sizeof(*rows));
    /* Rows that were made from the schema have empty and null values already. */
    for (enum edge edge = type->has_own_rows ? EDGE_EMPTY : EDGE_LONG; edge < EDGE_COUNT; edge++) {
        const struct bytes row =
            with_edge(pool, type, json_object_get(hello, "unconvertible"), rows[0], edge);
        if (!bytes_equal(row, rows[0])) {
            rows[type->row_count++] = row;
        }
    }
    type->rows = rows;
}
