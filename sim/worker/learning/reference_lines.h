/* Tells the user what is judged at each resource that a worker changes, and what is not. */
#ifndef SIM_WORKER_LEARNING_REFERENCE_LINES_H
#define SIM_WORKER_LEARNING_REFERENCE_LINES_H

#include "sim/worker/learning/state.h"

void reference_lines_print(const struct learning *learning);

#endif
