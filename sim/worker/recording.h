/* The end of a worker's history: the run's findings, and its trace with every response and effect. A later
 * release shows these instead of running its own models, which may answer differently by then.
 *
 * Each of its three parts has its size before it. The size and checksum of all that follow, and then
 * a mark. For a history without one, see worker_history_recover(). */
#ifndef SIM_WORKER_RECORDING_H
#define SIM_WORKER_RECORDING_H

#include "sim/os/text.h"

struct recording {
    struct bytes release;
    struct bytes findings;
    struct bytes trace;
};

/* The content of a file with both. */
struct bytes
recording_join(struct text_pool *pool, struct bytes history, struct recording recording);

/* Take the recording off the end of a file's content. Without an intact one, that is unchanged, and the
 * release is empty. */
struct recording recording_take(struct bytes *content);

#endif
