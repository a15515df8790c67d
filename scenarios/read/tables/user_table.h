/* A user's BigQuery table: its schema, and what each of the user's JSON rows must be stored as.
 *
 * In a scenario, set `workload.schema`. A row that does not fit goes to the failure policy, with a
 * warning. A sink in C gets each row as protobuf (`sinks/bigquery/schema.h`). With `--key COLUMN`,
 * `bigquery-at-least-once` also tries change data capture.
 *
 * Numbers may be strings, and exact types do not pass through a double. BYTES are base64, a
 * TIMESTAMP may be seconds since 1970, an INTERVAL is `"1-2 3 4:5:6"`, and a RANGE is `{"start":
 * "2024-03-01", "end": null}` or `"2024-03-01, UNBOUNDED)"`. `maxLength`, `precision` and `scale`
 * are enforced.
 *
 * Besides [the limits of the model, these limits apply:
 *
 * - A table has at most 10,000 columns and 15 levels. In file loads, a RANGE counts as a record of
 *   two fields. Wide tables are slow.
 * - JSON and GEOGRAPHY are compared as text.
 * - A missing field gets its default before the sink sees it; functions give fixed values.
 * - `bigquery-file-loads` refuses column names that Avro does not allow.
 * - `--key` takes one column. */
#ifndef SCENARIOS_READ_TABLES_USER_TABLE_H
#define SCENARIOS_READ_TABLES_USER_TABLE_H

#include "scenarios/read/load/record_file.h"
#include "scenarios/read/tables/schema_file.h"

#include <stdio.h>

struct user_table {
    const struct bigquery_table_schema *schema; /* set before use */
    bool ignores_unknown; /* set before use: user_table_read drops fields that the schema lacks */
    uint32_t rows_with_unknown; /* found by user_table_read */
    uint32_t row_count;
    struct bytes *rows; /* by record - 1, as models/bigquery/values/cell.h says */
};

/* Convert the records of a log, and amend it. The serializer fails on a row that does not fit, and
 * its flaw names the field. Rows that are stored alike become equal records. ERR_OK, ERR_LIMIT. */
MUST_USE enum err
user_table_fill(struct reader *reader, struct user_table *table, struct source_log *log);

/* The same for a whole file. The log has its records in order, and no splits. */
MUST_USE enum err user_table_fill_from(struct reader *reader,
                                       struct user_table *table,
                                       const struct record_file *file,
                                       struct source_log *log);

/* Give each record of the file that filled the table its value in a column, such as customer.id, as
 * its key. ERR_OK, ERR_INVALID, ERR_LIMIT. */
MUST_USE enum err user_table_set_keys(struct reader *reader,
                                      const struct user_table *table,
                                      const char *path,
                                      struct record_file *file);

/* Remove the fields that the schema lacks from the rows of a file. ERR_OK, ERR_LIMIT. */
MUST_USE enum err user_table_drop_unknown(struct reader *reader,
                                          const struct user_table *table,
                                          struct record_file *file,
                                          uint32_t *changed_count);

/* Read a file of rows and do all of these. Fails as they and record_file_read do. */
MUST_USE enum err user_table_read(struct reader *reader,
                                  struct user_table *table,
                                  const struct record_file_options *options,
                                  struct record_file *file,
                                  struct source_log *log);

/* Write a stored row as a serializer hands it to a sink (sinks/bigquery/schema.h). */
void user_table_serialize(struct port_list columns,
                          struct bytes stored,
                          struct byte_writer *writer);

/* Warn of the records of a log that do not fit, if there are any. */
void user_table_warn(const struct source_log *log, FILE *file);

/* For judge_facts.explain_or_null, over a struct user_table: which field of the nearest record a JSON row gets wrong. */
void user_table_explain(const void *context, struct bytes found, struct byte_writer *writer);

#endif
