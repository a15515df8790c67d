/* Reads a user's records: JSON Lines, a JSON array, an object that only wraps such an array, or CSV. */
#ifndef SCENARIOS_READ_LOAD_RECORD_FILE_H
#define SCENARIOS_READ_LOAD_RECORD_FILE_H

#include "sinks/sink.h"

struct bigquery_table_schema;
struct reader;

enum record_format {
    RECORD_FORMAT_AUTO = 0,
    RECORD_FORMAT_RECORDS, /* objects of "value" and optional "key", "split", "change", "time_ms" */
    RECORD_FORMAT_ROWS,    /* any objects; the value is the row's text without white space */
    RECORD_FORMAT_CHANGES, /* events of Debezium, Canal or Maxwell */
    RECORD_FORMAT_HEADER,  /* CSV whose first line has the names, even if they look like values */
};

struct record_file_options {
    const char *path;
    const char *key_or_null; /* the field of a row that is its key: "id", "customer.id" */
    enum record_format format;
    struct bytes rows;  /* a JSON array to read instead of the file; may be empty */
    bool finds_changes; /* RECORD_FORMAT_AUTO recognises change events; else they are rows */
    const char *changes_key_or_null; /* for change events, in place of a missing key_or_null */
    /* Set for a declared changelog: events of other forms are then refused, unless their mark is among
     * these fields, which are separated by spaces. */
    const char *data_fields_or_null;
    /* The file holds rows of this table. The caller takes their keys from the typed values. */
    const struct bigquery_table_schema *schema_or_null;
};

struct record_file {
    const struct sink_record *records; /* in file order */
    const struct bytes *texts;         /* of each record, as a JSON object */
    uint32_t count;                    /* at least 1 */
    bool is_rows;
    bool is_changelog;           /* rows whose kinds of change come from the file */
    const char *key_or_null;     /* the key field of the rows, without the path of an envelope */
    struct bytes guessed_header; /* the first line of CSV, if nothing confirms that it has names */
    bool has_keys;               /* false for rows without a key field */
    uint32_t split_count;        /* the highest split named, plus 1 */
    uint32_t split_line;         /* where that split is first named */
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
