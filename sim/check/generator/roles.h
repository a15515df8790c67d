/* Finds out by experiment what a plugin's options mean, so that a verdict does not depend on what they
 * are called.
 *
 * Rules and oracles know options by the keys of the built-in sinks: request_timeout,
 * retry_max_attempts, retry_initial_backoff, retry_max_backoff and max_in_flight. For a key that the
 * plugin lacks, the plugin is run against a service that never responds in time, with each of its other
 * options changed in turn. The option that the deadline, the number of attempts, the pauses or the
 * number of open requests follows has that role. */
#ifndef SIM_CHECK_GENERATOR_ROLES_H
#define SIM_CHECK_GENERATOR_ROLES_H

#include "sim/check/generator/generator.h"

/* The roles found with an open generator, as a list of ROLE=KEY; "" if there are none. */
const char *roles_find(struct generator *generator);

#endif
