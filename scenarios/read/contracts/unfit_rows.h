/* Rows of --records that their BigQuery table cannot hold. They are bad rows, which no sink can store. */
#ifndef SCENARIOS_READ_CONTRACTS_UNFIT_ROWS_H
#define SCENARIOS_READ_CONTRACTS_UNFIT_ROWS_H

#include "scenarios/read/contracts/type.h"
#include "scenarios/read/load/scenario_build.h"

/* Whether the contract says that rows are stored as they are, so that a schema can tell. */
bool unfit_rows_are_known(const struct hosted_type *type);

/* Give those of build->log their flaw. ERR_OK, or the reader's error. */
MUST_USE enum err unfit_rows_mark(struct build *build, const struct hosted_type *type);

#endif
