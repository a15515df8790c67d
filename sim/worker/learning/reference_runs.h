/* The further runs without faults from which a worker's reference is made. */
#ifndef SIM_WORKER_LEARNING_REFERENCE_RUNS_H
#define SIM_WORKER_LEARNING_REFERENCE_RUNS_H

#include "sim/worker/learning/refusal.h"

/* Check the flags about what is judged. Returns NULL, or the problem. */
const char *reference_runs_declare(const struct learning *learning);

/* After a trial that met no obstacle: give the terms their reference, unless there is an obstacle to that. */
struct obstacle reference_runs_make(struct learning *learning);

/* Call whenever the samples have got their places. */
void reference_runs_begin(struct learning *learning);

/* Call once the worker has its destinations. */
void reference_runs_find_letters(struct learning *learning);

#endif
