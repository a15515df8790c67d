/* A failed assertion or a crash of sinkproof itself ends its process with STATUS_INTERNAL, so that it is never
 * taken for a failure of what is checked. Only a sink in C runs in sinkproof's own processes, where its crash, or
 * a broken contract that the simulator asserts, is its finding. */
#ifndef SIM_OS_INTERNAL_ERROR_H
#define SIM_OS_INTERNAL_ERROR_H

#include "sinks/base/check.h"

#include <stdbool.h>

/* Call in the first process, which runs no sink that may crash. */
void internal_error_prepare(void);

/* From now on no process of sinkproof runs the user's code, until this is called with false. */
void internal_error_own_runs(bool owns);

/* What check_failed does in the program. */
NORETURN void internal_error_of_check(const char *file, int line, const char *what);

#endif
