/* Splits CSV into records and fields as a load job does (BQJ-40). Bytes may be hostile. */
#ifndef MODELS_BIGQUERY_FORMATS_CSV_H
#define MODELS_BIGQUERY_FORMATS_CSV_H

#include "models/scratch.h"

struct csv_file {
    struct bytes rest;
    struct bytes delimiter; /* not empty */
    uint8_t quote;          /* 0: fields are not quoted */
    bool allows_quoted_newlines;
};

struct csv_field {
    struct bytes text;
    bool is_quoted;
};

struct csv_record {
    struct csv_field *fields;    /* set before use */
    uint32_t capacity;           /* set before use: further fields are only counted */
    uint32_t count;              /* read */
    const char *problem_or_null; /* read; the next record then starts at the next line */
};

/* Read the next record, skipping empty lines. Texts lie in the file or the scratch. False at the end. */
bool csv_next(struct csv_file *file, struct model_scratch *scratch, struct csv_record *record);

#endif
