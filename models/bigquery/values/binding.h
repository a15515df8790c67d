/* Matches the fields of a writer's rows with the columns of a table, by name, and converts rows to
 * their stored form (cell.h). The writer is a connection with its protobuf descriptor, or a file
 * with its own columns. Everything passed in is borrowed for as long as the binding is used. */
#ifndef MODELS_BIGQUERY_VALUES_BINDING_H
#define MODELS_BIGQUERY_VALUES_BINDING_H

#include "models/scratch.h"
#include "sinks/port/bigquery_columns.h"

/* Messages of protobuf's own that stand for a scalar. */
enum binding_wrapper {
    WRAPPER_NONE = 0,
    WRAPPER_VALUE,   /* Int64Value and the like */
    WRAPPER_SECONDS, /* Timestamp and Duration */
};

/* Where the values of one column come from. */
struct bound_column {
    uint32_t number;    /* of the writer's field; 0: it has none */
    uint8_t proto_type; /* enum bigquery_proto_type; 0 for a file */
    uint8_t wrapper;    /* enum binding_wrapper */
    uint8_t file_type;  /* enum bigquery_field_type; 0 for a descriptor */
    bool is_required;
    bool takes_default; /* when a row has no value */
    const struct bigquery_field_descriptor *field_or_null;
    const struct bigquery_enum_descriptor *enum_or_null;
    struct binding *record_or_null;
    uint32_t first; /* while a row is converted: the column's values, from 1 */
    uint32_t last;
};

struct binding {
    struct port_list columns;
    struct bound_column *bound; /* parallel to columns */
    uint32_t *slots;            /* hash table from field number to column index + 1 */
    uint32_t slot_count;
};

/* Ascending by how much is wrong. */
enum schema_fit {
    SCHEMA_FITS = 0,
    SCHEMA_EARLY, /* columns that the connection does not know yet */
    SCHEMA_EXTRA, /* fields that the table lacks */
    SCHEMA_WRONG, /* no schema, a malformed one, or one of other types than the columns */
};

struct binder {
    struct model_scratch *scratch;
    const struct bigquery_descriptor *descriptor;
    bool takes_changes;   /* _CHANGE_TYPE and _CHANGE_SEQUENCE_NUMBER are allowed */
    enum schema_fit fit;  /* read */
    uint32_t change_type; /* read: field numbers; 0 none */
    uint32_t change_sequence;
    struct field_error error; /* read, unless it fits */
};

/* Bind a descriptor. known is the earlier state of the columns that the connection sees. */
struct binding *
binding_of_descriptor(struct binder *binder, struct port_list columns, struct port_list known);

struct file_columns {
    struct port_list table;
    struct port_list load; /* other columns of the file are left out (BQJ-32) */
    struct port_list file;
    bool is_parquet;
};

/* Bind rows that are stored by a file's columns. NULL: a column has another type there. */
struct binding *binding_of_file(struct model_scratch *scratch,
                                struct file_columns columns,
                                struct field_error *error);

/* The slot that has a field number, or the empty one where it belongs. */
uint32_t *binding_slot(const struct binding *binding, uint64_t number);

/* Working memory for binding_convert, which is used again for each row. */
struct converter {
    struct model_scratch scratch; /* set before use */
    int64_t now;                  /* set before use: microseconds since 1970, for defaults */
    struct field_error error;     /* read */
    struct byte_writer writer;    /* private, as all that follows */
    struct found_value *values;
    uint32_t value_count;
    uint32_t value_capacity;
};

/* Convert a row in O(bytes + columns). The result lasts until the next call. False: it does not fit. */
bool binding_convert(struct binding *binding,
                     struct converter *converter,
                     struct bytes row,
                     struct bytes *stored);

#endif
