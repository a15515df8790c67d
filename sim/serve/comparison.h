/* Judges the fields that --compare names. Every task, message and appended row must have the
 * expected values. In a row that is updated in place, the last write of each field counts. */
#ifndef SIM_SERVE_COMPARISON_H
#define SIM_SERVE_COMPARISON_H

#include "sim/serve/effects.h"

/* The fields that --compare names. */
struct field_names comparison_fields(const struct backend *backend, struct text_pool *pool);

/* These, and all other top-level fields of the expected records but the key. */
struct field_names comparison_all_fields(const struct backend *backend, struct text_pool *pool);

struct mismatch {
    record_id record; /* 0: all values match */
    const char
        *text; /* the field and both values; without a record, NULL or why one cannot be read */
};

/* The earliest wrong value of the first field that has one. */
struct mismatch comparison_find_mismatch(const struct effects *effects,
                                         struct field_names fields,
                                         struct text_pool *pool);

/* Whether two expected rows differ, but in no field that the stored record has. */
bool comparison_confuses(struct bytes row,
                         struct bytes other,
                         const struct stored_record *stored,
                         struct field_names fields);

/* A compared field that no expected record has, or NULL. */
const char *comparison_unknown_field(const struct backend *backend);

#endif
