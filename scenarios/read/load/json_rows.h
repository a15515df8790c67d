/* Splits a JSON data file into rows and keeps the text of each. Rows are never parsed and printed
 * again, which would round large integers and decimals. */
#ifndef SCENARIOS_READ_LOAD_JSON_ROWS_H
#define SCENARIOS_READ_LOAD_JSON_ROWS_H

#include "scenarios/read/load/scenario_reader.h"

#define JSON_ROWS_MAX 1000000u

struct json_row {
    struct bytes text; /* a valid JSON object without white space, in the reader's memory */
    uint32_t line;     /* where it starts */
};

struct json_rows {
    struct json_row *items; /* the caller frees it, also after an error */
    uint32_t count;
};

/* Find at least one row; text is overwritten. reader->name is the file's name.
 * ERR_OK, ERR_INVALID, ERR_TRUNCATED, ERR_LIMIT. */
MUST_USE enum err
json_rows_split(struct reader *reader, struct text_file *text, struct json_rows *rows);

/* Add a row at the end. ERR_OK, ERR_INVALID (too many), ERR_LIMIT. */
MUST_USE enum err json_rows_add(struct reader *reader, struct json_rows *rows, struct json_row row);

#endif
