/* Workarounds for particular libraries that lie outside the child. Each host has its own. */
#ifndef SIM_PROCESS_CHILD_QUIRKS_H
#define SIM_PROCESS_CHILD_QUIRKS_H

#include "sinks/base/units.h"

#include <stddef.h>

/* gRPC's C core rounds deadlines differently in the first 2^24 ms of a process, so runs begin later. */
#define QUIRKS_PYTHON_AGE HOURS(5)

/* Changes to the child's environment: "NAME=VALUE" sets a variable, and "NAME" removes it. */
extern const char *const quirks_variables[];
extern const size_t quirks_variable_count;

#endif
