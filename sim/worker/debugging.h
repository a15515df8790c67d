/* A worker's part in `sinkproof debug`: which attempt stops, and when. See sim/process/debugger. */
#ifndef SIM_WORKER_DEBUGGING_H
#define SIM_WORKER_DEBUGGING_H

struct instance;

/* Call before its process starts or runs. It does nothing unless the run is debugged. */
void worker_debugging_update(const struct instance *instance);

#endif
