/* Tells a leak from a cache by giving the sink ten and a hundred times the rows. Each run is judged by
 * sim/hosted/observers/memory_trial.h. */
#ifndef SIM_CHECK_MEMORY_EXPERIMENTS_H
#define SIM_CHECK_MEMORY_EXPERIMENTS_H

#include "sim/check/stages/stage.h"

/* After the seeds, which name the suspects. The statuses are those of stage_run. */
MUST_USE enum status memory_experiments_run(struct stages *stages);

#endif
