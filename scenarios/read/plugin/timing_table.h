/* Validation of the timing rules that a sink or a model declares. */
#ifndef SCENARIOS_READ_PLUGIN_TIMING_TABLE_H
#define SCENARIOS_READ_PLUGIN_TIMING_TABLE_H

#include "sinks/sink.h"

/* What is malformed in a rule, or NULL. */
const char *timing_fault_of(const struct sink_timing *timing, size_t option_count);

#endif
