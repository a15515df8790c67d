/* Reads Parquet files as a load job does (BQJ-41): the schema becomes columns, and each record a row
 * that is stored by them (values/cell.h). Bytes may be hostile.
 * https://github.com/apache/parquet-format
 *
 * Codecs: none, Snappy, gzip and Zstandard. Not read: encryption, and columns in other files. */
#ifndef MODELS_BIGQUERY_FORMATS_PARQUET_H
#define MODELS_BIGQUERY_FORMATS_PARQUET_H

#include "models/bigquery/formats/thrift.h"
#include "models/formats/codec.h"
#include "sinks/port/bigquery_columns.h"

/* A few bytes can stand for any number of values, so a file has limits of its own. */
#define PARQUET_VALUES_MAX      (INT64_C(1) << 25)
#define PARQUET_PAGE_VALUES_MAX (INT64_C(1) << 22)
#define PARQUET_EXPANDED_MAX    ((size_t)128 << 20) /* of all pages; also of one row */

enum parquet_lists {
    PARQUET_LISTS_AS_RECORDS = 0, /* the groups that encode a LIST are columns */
    PARQUET_LISTS_INFERRED,
    PARQUET_LISTS_EMPTY, /* inferred, and without their items */
};

struct parquet_file {
    struct model_scratch *scratch; /* set before open */
    enum parquet_lists lists;      /* set before open */
    bool takes_any_names;          /* set before open: the columns need not be those of a table */
    struct port_list columns;      /* read */
    const char *problem;           /* read, after an error */
    bool is_over_limit;            /* private, as all that follows */
    struct bytes bytes;
    struct parquet_node *root;
    struct parquet_leaf *leaves;
    uint32_t leaf_count;
    struct thrift_value row_groups; /* that have not begun */
    int64_t rows_left;              /* of the current one */
    int64_t value_count;
    size_t expanded_size;
    struct byte_writer row;
};

/* Begin to read, borrowing the bytes; all other members are zero. ERR_OK, ERR_INVALID. Call
 * parquet_close in either case. */
MUST_USE enum err parquet_open(struct parquet_file *file, struct bytes bytes);

/* Read the next row, which lasts until the next call; found is false at the end of the file. ERR_OK;
 * ERR_INVALID, ERR_LIMIT: from there on the file cannot be read. */
MUST_USE enum err parquet_next(struct parquet_file *file, struct bytes *row, bool *found);

void parquet_close(struct parquet_file *file);

/* --- columns ------------------------------------------------------------------------------------- */

enum parquet_type {
    PARQUET_BOOLEAN = 0,
    PARQUET_INT32,
    PARQUET_INT64,
    PARQUET_INT96,
    PARQUET_FLOAT,
    PARQUET_DOUBLE,
    PARQUET_BYTE_ARRAY,
    PARQUET_FIXED,
};

enum parquet_unit {
    PARQUET_AS_STORED = 0,
    PARQUET_MILLIS,
    PARQUET_NANOS,
    PARQUET_UNSIGNED,
};

/* What a node means in a LIST or MAP, also where that is not inferred. */
enum parquet_role {
    PARQUET_ROLE_NONE = 0,
    PARQUET_ROLE_AROUND, /* a group around the entries, or around one item */
    PARQUET_ROLE_PAIRS,  /* the entries of a MAP */
};

/* An element of the schema. */
struct parquet_node {
    struct bigquery_table_field_schema column;
    struct parquet_node *children; /* NULL for a leaf */
    uint32_t child_count;
    uint32_t first_leaf;
    uint32_t leaf_end;
    uint8_t definition; /* the level from which it is present */
    uint8_t repetition; /* the level at which it repeats */
    bool is_repeated;
    enum parquet_role role;
    bool is_list;    /* a LIST that is inferred */
    bool is_wrapper; /* its only child stands for it */
};

struct parquet_value {
    uint64_t bits;
    struct bytes bytes;
};

/* A column of the file, at some entry of its current page. */
struct parquet_leaf {
    const struct parquet_node *node;
    enum parquet_type type;
    enum parquet_unit unit;
    uint32_t width; /* bytes of a value; 0 for BOOLEAN and BYTE_ARRAY */
    uint32_t scale;
    enum codec codec;
    struct byte_reader pages;
    int64_t entries_left; /* behind this page */
    struct model_scratch chunk_scratch;
    struct model_scratch page_scratch;
    struct parquet_value *dictionary;
    uint32_t dictionary_count;
    uint32_t *definitions;
    uint32_t *repetitions;
    struct parquet_value *values; /* of the entries that are not null, from the next one on */
    uint32_t entry;
    uint32_t entry_count;
};

/* Set the problem, unless there is one, and return false. */
bool parquet_fail(struct parquet_file *file, const char *problem);
bool parquet_exceed(struct parquet_file *file, const char *problem);

/* parquet_schema.c: set the root, the leaves and the columns from the list of schema elements. */
bool parquet_read_schema(struct parquet_file *file, struct thrift_value elements);

/* parquet_pages.c: decode the leaf's next data page. */
bool parquet_read_page(struct parquet_file *file, struct parquet_leaf *leaf);

#endif
