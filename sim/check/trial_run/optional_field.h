/* Some default rows have an optional field, if the sink can take it.
 *
 * A sink may know only the key and the payload. So before a worker first sends the field, it makes a run
 * without faults in which every row has it. That run is not reported. Unless it passes, no row gets the field. */
#ifndef SIM_CHECK_TRIAL_RUN_OPTIONAL_FIELD_H
#define SIM_CHECK_TRIAL_RUN_OPTIONAL_FIELD_H

#include "sim/check/generator/generator.h"

void optional_field_add_rule(struct generator *generator);

/* In a worker: make that run now, unless some worker has. */
void optional_field_settle(struct generator *generator);

/* generator_scenario_of, for the workers of a sweep. */
const struct scenario *optional_field_scenario_of(void *context, uint64_t seed);

/* Derive scenarios as the workers did. */
void optional_field_after_sweep(struct generator *generator);

/* A line for the list of what was not tested, or "". */
const char *optional_field_untested(const struct generator *generator);

#endif
