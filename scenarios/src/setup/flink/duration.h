/* Durations as Flink's configuration spells them. */
#ifndef SCENARIOS_SRC_SETUP_FLINK_DURATION_H
#define SCENARIOS_SRC_SETUP_FLINK_DURATION_H

#include "sinks/base/units.h"

#include <stdbool.h>

/* A whole number with an optional unit ("500", "10 s", "3min", "2 Hours"; milliseconds without one),
 * or ISO 8601 ("PT1M30S"). Saturates at TIME_NEVER. False if the text is neither. */
bool flink_duration_parse(const char *text, nanos *duration);

#endif
