/* Turns CSV or TSV, as spreadsheets and `bq extract` write it, into JSON rows.
 *
 * The first line names the fields. Every cell becomes a string, so no digit is lost, and a schema
 * decides the type. An empty cell without quotes is a missing field. */
#ifndef SCENARIOS_SRC_SETUP_LOAD_CSV_ROWS_H
#define SCENARIOS_SRC_SETUP_LOAD_CSV_ROWS_H

#include "scenarios/src/setup/load/json_rows.h"

/* By the file's name, or else by the first character of its text. */
bool csv_rows_fit(const char *name, struct bytes text);

/* As json_rows_split. The text ends with a NUL. */
MUST_USE enum err csv_rows_split(struct reader *reader, struct bytes text, struct json_rows *rows);

#endif
