/* The model of BigQuery: tables, their write streams and the connections that append to them, and jobs that
 * load, copy and query. */
#ifndef MODELS_BIGQUERY_BIGQUERY_H
#define MODELS_BIGQUERY_BIGQUERY_H

#include "sim/core/model.h"

/* Reader classes of the model. */
enum bigquery_reader {
    BIGQUERY_READER_QUERY = 0, /* whoever queries the table */
};

/* Its input, if any, is the valid struct bigquery_table_schema that the scenario's tables start with. */
extern const struct model_type bigquery_model;

/* The value of an effect is the stored row (values/cell.h), or this for a row of nothing but NULLs,
 * because an empty value stands for none. For real clients it is the row as JSON (values/row_json.h). */
#define BIGQUERY_NULL_ROW BYTES_LITERAL("\0")

/* That JSON has numbers as strings. If the table has FLOAT or decimal columns, whose values have
 * several spellings, this member names them, separated by spaces. No column can have its name. */
#define BIGQUERY_NUMERIC_COLUMNS "$numeric"

/* Write what a table is set to: the column that is its key, and its staleness in seconds (BQC-06, BQC-07).
 * A client's declaration of a table is noted with the digest of that. */
void bigquery_put_setting(struct bytes key, uint64_t staleness, struct byte_writer *writer);

/* The full name of the first table that a query did not find; may be empty. */
struct bytes bigquery_missing_table(const struct service *service);

#endif
