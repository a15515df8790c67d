/* For a fork server, which finds these functions with dlsym. It is a whole program that loads its
 * libraries once, and then forks each attempt. */
#ifndef SIM_GUEST_SHIM_PROCESS_H
#define SIM_GUEST_SHIM_PROCESS_H

#include "sim/guest/shim/calls.h"

/* In an attempt, begin as a whole program that reports to the socket `parent`. */
EXPORTED void sinkproof_shim_attach(int parent);

/* The same for a copy from cloning.h, which keeps its threads. It has yet to await its start. */
void process_attach_copy(int parent);

/* Report that the process is idle for good, and return at once. */
void process_report_rest(void);

#endif
