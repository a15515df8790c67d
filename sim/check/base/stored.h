/* What a build stores in one run without faults, in a form that can pass between processes. */
#ifndef SIM_CHECK_BASE_STORED_H
#define SIM_CHECK_BASE_STORED_H

#include "sim/check/generator/generator.h"

#include <jansson.h>

/* Run a scenario of a hosted program with an empty tape. Nothing of the run is reported. `identity` chooses its
 * random numbers.
 *
 * The caller owns the result. It has the `rows` of row_differences.h, a digest of the `input`, and says whether the
 * run `is_complete` and whether it `has_restarts`. It is empty if this build cannot run the scenario. */
json_t *stored_of_run(struct generator *generator, json_t *scenario, uint64_t identity);

#endif
