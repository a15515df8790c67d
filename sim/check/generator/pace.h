/* The rules draw the pace of rows against checkpoints of about a second. If the user has fixed the
 * interval, a run is stretched to it, so that its rows and faults fall as they would have. */
#ifndef SIM_CHECK_GENERATOR_PACE_H
#define SIM_CHECK_GENERATOR_PACE_H

#include "sim/check/generator/ruleset.h"

/* The time between checkpoints, by the user's settings or else the defaults. */
nanos pace_period(const struct settings *settings);

/* If the user has fixed that time, add the rule that selects the runs to stretch. */
void pace_add_rules(struct ruleset *rules);

/* For ruleset_apply: stretch the values of a run for which the rules drew this interval. */
void pace_stretch(const struct ruleset *rules, nanos drawn, struct setting_value *values);

#endif
