/* The first rows of a worker's sources in one run; see sim/engine/feed_sources.h. */
#ifndef SCENARIOS_SRC_HOSTED_WORKER_SURROUNDINGS_FIRST_ROWS_H
#define SCENARIOS_SRC_HOSTED_WORKER_SURROUNDINGS_FIRST_ROWS_H

#include "scenarios/src/setup/workers/declared/setup_file.h"
#include "scenarios/src/setup/workers/input.h"

/* The worker's wall clock is ahead of CLOCK_BASE by `shift` when the run starts. */
struct feed_first_rows first_rows_make(struct text_pool *pool,
                                       const struct setup_file *setup,
                                       const struct worker_input *input,
                                       nanos shift);

#endif
