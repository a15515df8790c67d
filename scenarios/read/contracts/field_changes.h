/* How a hosted sink's rows change during a run: they gain fields, lose fields, or get values of a wider
 * type. All changes come with the same row, workload.grows_at. */
#ifndef SCENARIOS_READ_CONTRACTS_FIELD_CHANGES_H
#define SCENARIOS_READ_CONTRACTS_FIELD_CHANGES_H

#include "scenarios/read/contracts/type.h"

/* Read the widened and dropped fields from a host's first line. Returns NULL, or what is wrong. */
const char *field_changes_read(struct text_pool *pool, json_t *hello, struct hosted_type *type);

bool field_changes_exist(const struct hosted_declarations *declared);

/* The row as it is after the change. */
struct bytes field_changes_apply(struct text_pool *pool,
                                 const struct hosted_declarations *declared,
                                 struct bytes row);

#endif
