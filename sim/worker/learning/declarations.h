/* What the trial run says about the files of --subscription, --queue and --setup. */
#ifndef SIM_WORKER_LEARNING_DECLARATIONS_H
#define SIM_WORKER_LEARNING_DECLARATIONS_H

#include "sim/worker/learning/state.h"

/* Returns NULL, or what in them does not fit the last trial. That comes before any other refusal. */
const char *declarations_misfit(const struct learning *learning);

/* Print the source's settings, and the cautions. */
void declarations_announce(const struct learning *learning);

#endif
