/* The first rows of a worker's sources in one run; see sim/core/engine/feed_sources.h. */
#ifndef SIM_WORKER_SURROUNDINGS_FIRST_ROWS_H
#define SIM_WORKER_SURROUNDINGS_FIRST_ROWS_H

#include "scenarios/read/workers/descriptions/setup_file.h"
#include "scenarios/read/workers/input.h"

/* The worker's wall clock is ahead of CLOCK_BASE by `shift` when the run starts. */
struct feed_first_rows first_rows_make(struct text_pool *pool,
                                       const struct setup_file *setup,
                                       const struct worker_input *input,
                                       nanos shift);

#endif
