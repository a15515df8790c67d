/* Reads the schema of a BigQuery table: the output of `bq show --schema`, an object with "fields",
 * or a whole table resource as `bq show --format=json` prints it. */
#ifndef SCENARIOS_READ_TABLES_SCHEMA_FILE_H
#define SCENARIOS_READ_TABLES_SCHEMA_FILE_H

#include "scenarios/read/load/scenario_reader.h"
#include "sinks/port/bigquery_columns.h"

/* Read the file or, if it is not empty, `content` under the file's name. If text_or_null is given, it gets
 * the schema as compact JSON. The result is valid and lives in the reader's memory. Messages name file,
 * column and cause. ERR_OK, ERR_NOT_FOUND, ERR_SYSTEM, ERR_INVALID, ERR_TRUNCATED, ERR_LIMIT. */
MUST_USE enum err schema_file_load(struct reader *reader,
                                   const char *path,
                                   struct bytes content,
                                   const struct bigquery_table_schema **schema,
                                   struct bytes *text_or_null);

/* The same for parsed JSON. */
MUST_USE enum err schema_file_convert(struct reader *reader,
                                      json_t *root,
                                      const struct bigquery_table_schema **schema);

/* Make an error about a column the reader's message. Returns ERR_INVALID. */
MUST_USE enum err schema_file_refuse(struct reader *reader, const struct field_error *error);

#endif
