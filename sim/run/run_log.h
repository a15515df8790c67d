/* If $SINKPROOF_RUN_LOG names a file, each run of a hosted sink appends a line to it: its milliseconds of
 * real time, events, digest and name, separated by tabs. tools/bench/whole-check reads that. */
#ifndef SIM_RUN_RUN_LOG_H
#define SIM_RUN_RUN_LOG_H

#include "sim/core/result.h"
#include "sim/core/tape/choice.h"

/* A run with a seed is named after that. A file that cannot be written is ignored. */
void run_log_add(const char *name,
                 const struct choice_options *choice,
                 const struct result *result,
                 uint64_t spent_ms);

#endif
