/* Which timeouts must exceed which. One setting at a time moves across all the others, while the job
 * meets the short failure that puts it to the test. */
#ifndef SIM_CLAIMS_TIMING_ORDERINGS_H
#define SIM_CLAIMS_TIMING_ORDERINGS_H

#include "sim/check/windows/report.h"

/* Add the time limits and the orderings to the report. Returns the least margin, or INT64_MAX. */
int64_t orderings_search(struct window_job *job, struct window_report *report);

#endif
