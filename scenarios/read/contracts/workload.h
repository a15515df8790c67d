/* Turns the records of a scenario into the rows of a hosted sink, as its contract declares them. */
#ifndef SCENARIOS_READ_CONTRACTS_WORKLOAD_H
#define SCENARIOS_READ_CONTRACTS_WORKLOAD_H

#include "scenarios/read/contracts/type.h"
#include "scenarios/read/load/scenario_build.h"

/* Replace the records of build->log. The value of each becomes its JSON row. ERR_OK, or the reader's error. */
MUST_USE enum err
hosted_workload_make(struct build *build, const struct hosted_type *type, struct hosted_field key);

#endif
