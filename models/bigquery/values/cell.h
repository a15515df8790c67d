/* Scalar values, and the one form in which a table stores them, however they were written.
 *
 * A stored row is a protobuf message. Field n is the n-th column, fields ascend, NULL is absent and
 * lists are not packed. So two rows are equal field by field exactly when their bytes are equal.
 *
 *   INTEGER, BOOLEAN                 varint
 *   DATE                             varint, days since 1970
 *   TIMESTAMP, DATETIME, TIME        varint, microseconds since 1970 or since midnight
 *   FLOAT                            fixed64, with one NaN
 *   NUMERIC, BIGNUMERIC              shortest little-endian two's complement at scale 9 or 38
 *   INTERVAL                         the text "Y-M D H:M:S[.F]"
 *   STRING, BYTES, JSON, GEOGRAPHY   as written
 *   RECORD, RANGE                    a nested message
 */
#ifndef MODELS_BIGQUERY_VALUES_CELL_H
#define MODELS_BIGQUERY_VALUES_CELL_H

#include "models/values/decimal.h"
#include "sinks/port/bigquery_columns.h"

/* Where a value goes. */
struct cell {
    const struct bigquery_table_field_schema *column;
    uint32_t number; /* of its field */
    struct byte_writer *writer;
    struct field_error *error;
};

/* The type of a name in the REST API or of its GoogleSQL alias, in any case;
 * BIGQUERY_FIELD_TYPE_NONE if it is unknown. */
uint32_t cell_type_named(struct bytes name);

/* 9 for NUMERIC, 38 for BIGNUMERIC, else 0. */
uint32_t cell_scale(uint32_t type);

/* Each stores a value. False, with the error set: the column does not take it. */
bool cell_put_integer(const struct cell *cell, int64_t value); /* types stored as a varint */
bool cell_put_double(const struct cell *cell, uint64_t bits);  /* FLOAT and decimals */
bool cell_put_float(const struct cell *cell, uint32_t bits);
bool cell_put_decimal(const struct cell *cell, struct decimal value);
bool cell_put_text(const struct cell *cell, struct bytes text); /* any scalar type */
/* Set the error to "not a valid TYPE" and return false. */
bool cell_refuse(const struct cell *cell);

/* Store the column's default at a time in microseconds since 1970. False: it has none, or one that
 * is neither a literal, CURRENT_...() nor GENERATE_UUID(). */
bool cell_put_default(const struct cell *cell, int64_t now);

/* End a RECORD or RANGE that row_begin_message began. False: the range is empty. That is only seen
 * while the writer has room. */
bool cell_end_record(const struct cell *cell, size_t start);

/* Write a stored scalar as a JSON string, as tabledata.list does with useInt64Timestamp. */
void cell_print(uint32_t type, const struct row_field *field, struct byte_writer *writer);

#endif
