#include "scenarios/read/records/typed_rows.h"

#include "models/bigquery/values/cell.h"
#include "models/values/json_span.h"
#include "models/wire/values.h"
#include "scenarios/read/records/payload.h"

#include <float.h>
#include <inttypes.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>

#define NUMBER_SIZE 40u

struct printer {
    const struct typed_file *file;
    struct byte_writer *json;
};

static enum typed_shape shape_of(struct printer printer, const void *column)
{
    return printer.file->shape_of(printer.file->context, column);
}

/* The count in this unit, if it is a whole one. */
static void add_count(struct byte_writer *json, int64_t value, int64_t unit)
{
    char text[NUMBER_SIZE];
    (void)snprintf(text, sizeof(text), ",%" PRId64, value / unit);
    byte_writer_text(json, value % unit == 0 ? text : "");
}

/* Each decimal up to full precision that is read as this number. */
static void add_decimals(struct byte_writer *json, uint64_t bits, bool is_float32)
{
    double value = 0;
    memcpy(&value, &bits, sizeof(value));
    const int first = is_float32 ? FLT_DIG : DBL_DIG;
    const int last = is_float32 ? FLT_DECIMAL_DIG : DBL_DECIMAL_DIG;
    for (int digits = first; isfinite(value) && digits <= last; digits++) {
        char text[NUMBER_SIZE];
        (void)snprintf(text, sizeof(text), ",%.*g", digits, value);
        const double read = is_float32 ? (double)strtof(text + 1, NULL) : strtod(text + 1, NULL);
        byte_writer_text(json, islessgreater(read, value) ? "" : text);
    }
}

static void print_scalar(struct printer printer,
                         const struct bigquery_table_field_schema *column,
                         const struct row_field *field)
{
    struct byte_writer *json = printer.json;
    const uint32_t type = column->type;
    const bool is_time = type == BIGQUERY_FIELD_TIMESTAMP || type == BIGQUERY_FIELD_DATETIME ||
                         type == BIGQUERY_FIELD_TIME;
    const bool is_text = type == BIGQUERY_FIELD_BYTES && bytes_is_utf8(field->bytes);
    const bool has_forms = is_time || is_text || type == BIGQUERY_FIELD_DATE ||
                           type == BIGQUERY_FIELD_FLOAT || cell_scale(type) > 0;
    byte_writer_text(json, has_forms ? VALUES_ANY "[" : "");
    cell_print(type, field, json);
    if (is_time) {
        add_count(json, (int64_t)field->integer, 1);
        add_count(json, (int64_t)field->integer, 1000);
        add_count(json, (int64_t)field->integer, 1000000);
    } else if (type == BIGQUERY_FIELD_DATE) {
        add_count(json, (int64_t)field->integer, 1);
    } else if (type == BIGQUERY_FIELD_FLOAT) {
        add_decimals(json, field->integer, shape_of(printer, column) == SHAPE_FLOAT32);
    } else if (is_text) {
        byte_writer_u8(json, ',');
        span_quote(field->bytes, json);
    } else if (cell_scale(type) > 0) {
        byte_writer_u8(json, ',');
        decimal_print(decimal_of_bytes(field->bytes, false, cell_scale(type)), json);
    }
    byte_writer_text(json, has_forms ? "]}" : "");
}

/* Take the next field of a row if it is of this column. */
static bool take(struct byte_reader *row, uint32_t index, struct row_field *field)
{
    struct byte_reader ahead = *row;
    const bool is_next = row_read_field(&ahead, field) && field->number == index + 1;
    *row = is_next ? ahead : *row;
    return is_next;
}

/* NOLINTBEGIN(misc-no-recursion): the readers limit the depth of a schema */
static void print_column(struct printer printer,
                         struct port_list columns,
                         uint32_t index,
                         struct byte_reader *row);

static void print_record(struct printer printer, struct port_list columns, struct byte_reader row)
{
    byte_writer_u8(printer.json, '{');
    /* Empty items cost a file no bytes, and a schema may be wide. */
    for (uint32_t i = 0; i < columns.count && printer.json->size <= PAYLOAD_SIZE_MAX; i++) {
        byte_writer_text(printer.json, i == 0 ? "" : ",");
        span_quote(bigquery_column(columns, i)->name, printer.json);
        byte_writer_u8(printer.json, ':');
        print_column(printer, columns, i, &row);
    }
    byte_writer_u8(printer.json, '}');
}

static void print_pair(struct printer printer, struct port_list columns, struct byte_reader row)
{
    struct row_field key;
    if (take(&row, 0, &key)) {
        cell_print(bigquery_column(columns, 0)->type, &key, printer.json);
    } else {
        byte_writer_text(printer.json, "\"\"");
    }
    byte_writer_u8(printer.json, ':');
    print_column(printer, columns, 1, &row);
}

/* An empty list or map leaves no field in a row, so it may be what an empty wrapper holds. */
static uint32_t branch_of(struct port_list columns, struct byte_reader row)
{
    struct row_field field;
    uint32_t index = columns.count - 1;
    while (index > 0 && bigquery_column(columns, index)->mode != BIGQUERY_FIELD_REPEATED) {
        index--;
    }
    return row_read_field(&row, &field) ? (uint32_t)field.number - 1 : index;
}

static void print_value(struct printer printer,
                        const struct bigquery_table_field_schema *column,
                        const struct row_field *field)
{
    if (column->fields.count == 0) {
        print_scalar(printer, column, field);
        return;
    }
    struct byte_reader row;
    byte_reader_init(&row, field->bytes);
    if (shape_of(printer, column) == SHAPE_MAP) {
        print_pair(printer, column->fields, row);
    } else if (shape_of(printer, column) == SHAPE_WRAPPER) {
        print_column(printer, column->fields, branch_of(column->fields, row), &row);
    } else {
        print_record(printer, column->fields, row);
    }
}

static void print_column(struct printer printer,
                         struct port_list columns,
                         uint32_t index,
                         struct byte_reader *row)
{
    const struct bigquery_table_field_schema *column = bigquery_column(columns, index);
    const bool is_repeated = column->mode == BIGQUERY_FIELD_REPEATED;
    const bool is_map = shape_of(printer, column) == SHAPE_MAP;
    struct row_field field;
    if (!take(row, index, &field)) {
        byte_writer_text(printer.json,
                         is_map        ? VALUES_ANY "[{},null]}"
                         : is_repeated ? VALUES_ANY "[[],null]}"
                                       : "null");
        return;
    }
    byte_writer_text(printer.json, is_map ? "{" : is_repeated ? "[" : "");
    print_value(printer, column, &field);
    while (take(row, index, &field)) {
        byte_writer_u8(printer.json, ',');
        print_value(printer, column, &field);
    }
    byte_writer_text(printer.json, is_map ? "}" : is_repeated ? "]" : "");
}
/* NOLINTEND(misc-no-recursion) */

void typed_rows_print(const struct typed_file *file, struct bytes row, struct byte_writer *json)
{
    struct byte_reader reader;
    byte_reader_init(&reader, row);
    print_record((struct printer){file, json}, file->columns, reader);
}
