/* Reads a user's records: JSON Lines, a JSON array, an object that only wraps such an array, or CSV. */
#ifndef SCENARIOS_SRC_SETUP_LOAD_RECORD_FILE_H
#define SCENARIOS_SRC_SETUP_LOAD_RECORD_FILE_H

#include "sinks/sink.h"

struct reader;

enum record_format {
    RECORD_FORMAT_AUTO = 0,
    RECORD_FORMAT_RECORDS, /* objects of "value" and optional "key", "split", "change", "time_ms" */
    RECORD_FORMAT_ROWS,    /* any objects; the value is the row's text without white space */
};

struct record_file_options {
    const char *path;
    const char *key_or_null; /* the field of a row that is its key: "id", "customer.id" */
    enum record_format format;
    struct bytes rows; /* a JSON array to read instead of the file; may be empty */
};

struct record_file {
    const struct sink_record *records; /* in file order */
    const struct bytes *texts;         /* of each record, as a JSON object */
    uint32_t count;                    /* at least 1 */
    bool is_rows;
    bool has_keys;        /* false for rows without a key field */
    uint32_t split_count; /* the highest split named, plus 1 */
    uint32_t split_line;  /* where that split is first named */
};

/* The result lives in the reader's memory. Messages name file, line and cause.
 * ERR_OK, ERR_NOT_FOUND, ERR_SYSTEM, ERR_INVALID, ERR_TRUNCATED, ERR_LIMIT. */
MUST_USE enum err record_file_read(struct reader *reader,
                                   const struct record_file_options *options,
                                   struct record_file *file);

/* The same for the bytes of a file. */
MUST_USE enum err record_file_parse(struct reader *reader,
                                    const struct record_file_options *options,
                                    struct bytes content,
                                    struct record_file *file);

#endif
