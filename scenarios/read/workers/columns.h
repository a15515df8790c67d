/* Guesses the columns of a BigQuery table from the rows that a worker sends. Unlike BigQuery's own
 * detection, it takes every text for a STRING, so that no later row is rejected because of a guess. */
#ifndef SCENARIOS_READ_WORKERS_COLUMNS_H
#define SCENARIOS_READ_WORKERS_COLUMNS_H

#include "sinks/base/bytes.h"

#include <jansson.h>

/* Widen a schema, in the form of `bq show --schema`, so that it holds a JSON row. True if it changed. */
bool columns_add_row(json_t *columns, struct bytes row);

#endif
