/* Turns CSV or TSV, as spreadsheets and `bq extract` write it, into JSON rows.
 *
 * The first line names the fields, unless it is a row: then a schema's columns name them in order,
 * as for `bq load`, and without a schema the file is refused. Every cell becomes a string, so no digit is lost, and a schema
 * decides the type. An empty cell without quotes is a missing field. */
#ifndef SCENARIOS_READ_LOAD_CSV_ROWS_H
#define SCENARIOS_READ_LOAD_CSV_ROWS_H

#include "scenarios/read/load/json_rows.h"
#include "scenarios/read/load/record_file.h"

/* By the file's name, or else by the first character of its text. */
bool csv_rows_fit(const char *name, struct bytes text);

/* As json_rows_split. The text ends with a NUL. See struct record_file for guessed_header. */
MUST_USE enum err csv_rows_split(struct reader *reader,
                                 const struct record_file_options *options,
                                 struct bytes text,
                                 struct json_rows *rows,
                                 struct bytes *guessed_header);

#endif
