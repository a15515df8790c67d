/* The gRPC status codes that no run of a hosted sink gives to a valid request. */
#ifndef SIM_CHECK_VERDICT_STATUS_CODES_H
#define SIM_CHECK_VERDICT_STATUS_CODES_H

#include "sim/check/generator/ruleset.h"

/* A line for the list of what was not tested. It follows from the rules and the catalogue of failures. */
const char *status_codes_untested(const struct ruleset *rules);

#endif
