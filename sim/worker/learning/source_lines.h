/* What the user is told about the sources of a worker, and what its verdict assumes about them. */
#ifndef SIM_WORKER_LEARNING_SOURCE_LINES_H
#define SIM_WORKER_LEARNING_SOURCE_LINES_H

#include "sim/worker/learning/state.h"

/* The sources that get records, as a list. */
const char *source_lines_names(const struct learning *learning);

void source_lines_announce(const struct learning *learning);

#endif
