/* The model of Spanner; docs/destinations/spanner.md describes it. */
#ifndef MODELS_SPANNER_SPANNER_H
#define MODELS_SPANNER_SPANNER_H

#include "sim/core/model.h"

/* What the RetryInfo of ABORTED and RESOURCE_EXHAUSTED asks for. */
#define SPANNER_RETRY_DELAY MS(10)

/* The reason of a RESOURCE_EXHAUSTED that no retry can cure. */
#define SPANNER_REASON_TOO_LARGE 1u

/* How the key of a row begins that only accompanies a record's row; see the option extra_rows. */
#define SPANNER_EXTRA_ROW      "extra-row:"
#define SPANNER_EXTRA_ROWS_MAX 16u

/* What the model accepts but ignores in a DDL statement, such as "row deletion policy"; or NULL. */
const char *spanner_ignored_ddl(struct bytes statement);

extern const struct model_type spanner_model;

#endif
