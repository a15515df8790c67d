/* Durations as people type them. One that does not fit becomes TIME_NEVER. */
#ifndef SIM_OS_DURATION_H
#define SIM_OS_DURATION_H

#include "sinks/base/err.h"
#include "sinks/base/units.h"

#include <stdbool.h>

/* Read numbers with falling units, as in "90s", "30 min", "1.5h", "1h30m" and "59m 45s", or ISO 8601,
 * as in "PT30M". Only 0 needs no unit. Returns ERR_OK, or ERR_INVALID with *duration unchanged. */
MUST_USE enum err duration_parse_or_zero(const char *text, nanos *duration);

/* The same, for a duration of at least 1 ms. */
MUST_USE enum err duration_parse(const char *text, nanos *duration);

/* Read only what Flink reads: ISO 8601, or one whole number with a unit, by default milliseconds. */
bool flink_duration_parse(const char *text, nanos *duration);

#endif
