/* What a Flink job's windows, input and checkpoint settings mean for the scenarios of check. */
#ifndef SIM_CHECK_GENERATOR_JOB_RULES_H
#define SIM_CHECK_GENERATOR_JOB_RULES_H

#include "sim/check/generator/ruleset.h"

/* They follow the rules that draw the runtime mode, the kind of input and its pace. */
void job_rules_add(struct ruleset *rules);

/* Lines for the report, each with a newline. */
const char *job_rules_limits(const struct ruleset *rules);

#endif
