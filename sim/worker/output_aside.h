/* Puts what a worker prints beside the journal, so that a report can show the exception that followed a fault. */
#ifndef SIM_WORKER_OUTPUT_ASIDE_H
#define SIM_WORKER_OUTPUT_ASIDE_H

#include "sim/core/engine/feed.h"

/* Add the whole lines that the file of a process has beyond *taken, which then lies after them. */
void output_aside_add(const struct world *world,
                      struct feed_reader process,
                      int log,
                      size_t *taken);

#endif
