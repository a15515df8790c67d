/* The keys of a worker's samples. */
#ifndef SIM_WORKER_LEARNING_KEYS_H
#define SIM_WORKER_LEARNING_KEYS_H

#include "sim/worker/learning/state.h"

/* If the samples share a single key, and their data has it too, add samples with keys that are nearly the
 * same: a2 and a11 for a1. */
void sample_keys_multiply(struct learning *learning);

/* Find the fields that identify a message together, once the samples have their places. */
void sample_keys_find_fields(const struct learning *learning);

#endif
