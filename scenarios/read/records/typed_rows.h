/* A row of Avro or Parquet as the JSON that it may have been made from. Values with several usual forms
 * are written as VALUES_ANY. */
#ifndef SCENARIOS_READ_RECORDS_TYPED_ROWS_H
#define SCENARIOS_READ_RECORDS_TYPED_ROWS_H

#include "sinks/port/bigquery_columns.h"

/* What a column is in its file, beyond its type in a table. */
enum typed_shape {
    SHAPE_PLAIN = 0,
    SHAPE_WRAPPER, /* a record that stands for the one field that it has, or for null */
    SHAPE_MAP,     /* repeated records of a key and a value */
    SHAPE_FLOAT32,
};

struct typed_file {
    struct port_list columns;
    const void *context;
    enum typed_shape (*shape_of)(const void *context, const void *column);
};

void typed_rows_print(const struct typed_file *file, struct bytes row, struct byte_writer *json);

#endif
