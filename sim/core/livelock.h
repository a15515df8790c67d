/* Tells a job that keeps busy without getting anywhere from one that merely needs a larger budget.
 *
 * A sink that resends one request for ever uses up the events or the tape long before the run's
 * deadline, which is in virtual time. So the run looks at its progress now and then. When many
 * requests have brought none, faults end early. When as many again bring none and the budget runs
 * out, the job is stuck; without this evidence a limit stays a limit. */
#ifndef SIM_CORE_LIVELOCK_H
#define SIM_CORE_LIVELOCK_H

#include "sinks/base/units.h"

#include <stdbool.h>
#include <stdint.h>

#define LIVELOCK_LOOK_EVERY 1024u /* events */

/* What a run has done so far. */
struct livelock_sample {
    uint64_t progress; /* any sum that grows when records are read, checkpointed or committed */
    uint64_t requests;
    uint64_t events;
    nanos now;
    nanos faults_until; /* an injected fault is known to last until then */
};

/* Set `patience` and zero the rest. */
struct livelock {
    uint64_t patience;            /* requests that a job may need for one step of progress */
    struct livelock_sample since; /* private: the last sample with progress or a lasting fault */
};

/* Take the next sample. True if the job has made no progress for longer than its patience: in
 * requests, or in events at one instant. */
bool livelock_look(struct livelock *livelock, const struct livelock_sample *sample);

/* True if the job has sent many times its patience in requests between two samples, and has waited
 * longer than a service takes. `quiet` is how long its sources and checkpoints may pause. */
bool livelock_is_hopeless(const struct livelock *livelock,
                          const struct livelock_sample *since,
                          const struct livelock_sample *sample,
                          nanos quiet);

#endif
