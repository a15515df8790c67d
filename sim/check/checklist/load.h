/* The thresholds of a worker: how many messages must arrive at once before it splits a write, or reaches code
 * that a few messages do not. The run with a backlog shows them, but is too dear for many cells. */
#ifndef SIM_CHECK_CHECKLIST_LOAD_H
#define SIM_CHECK_CHECKLIST_LOAD_H

#include "sim/check/checklist/cells.h"

#define LOAD_JOBS_MAX 3u

/* Write the smaller jobs that may reach what the backlog did, cheapest first, and return their number. Call it
 * before the backlog's cells are added. */
uint32_t load_list_jobs(const struct cells *cells,
                        const struct small_job *backlog,
                        const struct sighting *sighting,
                        struct small_job jobs[LOAD_JOBS_MAX]);

#endif
