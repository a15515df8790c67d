/* The exception that ended a worker, as its output shows it. */
#ifndef SIM_WORKER_EXIT_TRACE_H
#define SIM_WORKER_EXIT_TRACE_H

#include "sim/os/text.h"

/* Its stack trace, in the form that a host would report; or the output, if that has none. */
struct bytes exit_trace_of(struct text_pool *texts, const char *log);

/* Whether the output ends a JVM that has crashed, which sinkproof's agent or library may have caused. */
bool exit_trace_is_crash_of_jvm(const char *log);

#endif
