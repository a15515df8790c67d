/* The limits of a worker's source as bounds of its windows. They follow from settings, so like a finding of a
 * SQL plan, one that is too short for --survive has no run. */
#ifndef SIM_CHECK_WINDOWS_SOURCE_BOUND_H
#define SIM_CHECK_WINDOWS_SOURCE_BOUND_H

#include "sim/check/windows/windows.h"

/* Call when the window has been measured. */
void source_bound_apply(const struct window_job *job, struct window *window);

/* Whether the source ends the window sooner than --survive allows. */
bool source_bound_fails(const struct window *window);

/* "set by ...; to move it, raise ...". */
const char *source_bound_cause(struct text_pool *texts, const struct source_limit *limit);

/* Add a finding for each such limit, and correct the verdict. */
void source_bound_report(const struct windows *windows_or_null, struct report_run *run);

#endif
