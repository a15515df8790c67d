/* A command of the user's that runs once before the check, such as a migration. It is contained as the worker
 * is, in the network that the caller has entered, and has the same clock and random numbers each time. */
#ifndef SIM_WORKER_ONE_OFF_H
#define SIM_WORKER_ONE_OFF_H

#include "sim/worker/instance.h"

struct one_off {
    const char *const *words; /* NULL last */
    void *context;
    /* Called whenever the command waits, and after its end. True if that may have given it work. */
    bool (*serve_or_null)(void *context);
};

/* Returns NULL, or the problem with the end of the output. All lives as long as the worker's texts. */
const char *one_off_run(struct worker *worker, struct one_off task, struct bytes *output);

#endif
