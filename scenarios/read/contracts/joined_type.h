/* One sink type for both sides of an upgrade: what both promise, and rows that both can write.
 *
 * A row may reach either side, or both. So it has the columns of both, with the old side's values, which
 * fit a widened type too. Only the columns that both store are compared. */
#ifndef SCENARIOS_READ_CONTRACTS_JOINED_TYPE_H
#define SCENARIOS_READ_CONTRACTS_JOINED_TYPE_H

#include "scenarios/read/contracts/type.h"

struct joined_columns {
    struct field_names dropped; /* only the old side has them */
    struct field_names added;
};

/* Change the new side's type to the joined one. Returns NULL, or why there can be none. */
const char *joined_type_make(struct text_pool *pool,
                             const struct hosted_type *old,
                             struct hosted_type *new,
                             struct joined_columns *columns);

#endif
