/* Turning what the trial run showed into the worker's terms. */
#ifndef SIM_WORKER_LEARNING_ADOPTION_H
#define SIM_WORKER_LEARNING_ADOPTION_H

#include "sim/worker/learning/state.h"

/* Complete the terms and the type, and print them on standard error. */
void adoption_announce(const struct learning *learning);

#endif
