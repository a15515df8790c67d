/* Decides when a child process hangs.
 *
 * A loop hangs by using the processor, a blocked call by waiting, so both count. Time in which the
 * machine was busy with other work or the job was suspended does not count: it is not the sink's
 * fault.
 */
#ifndef SIM_OS_WATCHDOG_H
#define SIM_OS_WATCHDOG_H

#include "sinks/base/units.h"

#include <stdbool.h>
#include <sys/types.h>

struct watchdog {
    pid_t pid;
    nanos counted;
    nanos wall_time; /* both clocks at the last reading */
    nanos cpu_time;
};

/* Start counting from zero. */
struct watchdog watchdog_start(pid_t pid);

/* Whether more than limit has been counted; 0 is no limit. Call it several times a second. */
bool watchdog_expired(struct watchdog *watchdog, nanos limit);

#endif
