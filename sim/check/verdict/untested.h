/* What production varies and the runs of a hosted sink do not. */
#ifndef SIM_CHECK_VERDICT_UNTESTED_H
#define SIM_CHECK_VERDICT_UNTESTED_H

#include "sim/check/generator/ruleset.h"

/* A line for each such thing. A setting that untested.def lacks is listed by its path. */
const char *untested_lines(const struct ruleset *rules);

/* The paths of the settings that are neither varied nor in untested.def, or "". */
const char *untested_unknown(const struct ruleset *rules);

/* A setting that the user has fixed although it has no effect on this sink, or NULL. */
const struct setting *untested_ignored(const struct ruleset *rules);

/* Why the option of a model cannot take effect for this sink, or NULL. */
const char *untested_why_fixed(const struct settings *settings, const struct setting *setting);

#endif
