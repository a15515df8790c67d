/* What the command line fixes for all generated scenarios. */
#ifndef SIM_CHECK_GENERATOR_PINS_H
#define SIM_CHECK_GENERATOR_PINS_H

#include "sim/check/generator/ruleset.h"
#include "sim/sweep/session.h"

/* Pin the settings of --flink-config, of a SQL job's SET statements, of --profile, --records and the
 * like, and last those of --set.
 * False with a line on standard error. */
MUST_USE bool pins_apply(struct settings *settings, const struct session *session);

#endif
