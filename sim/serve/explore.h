/* --explore: after a run without faults, one run for each fault of each method and site that it
 * reached. That run injects the fault on the first, a middle and the last call; a late write gets
 * a run for each. Writes come first, and among them the faults that find most. */
#ifndef SIM_SERVE_EXPLORE_H
#define SIM_SERVE_EXPLORE_H

#include "sim/serve/coverage.h"

struct trial_result {
    bool ends_search;
    bool has_stopped;      /* the client, with an error that it was entitled to */
    uint8_t positions_hit; /* enum trial_position */
};

/* It adds the run to the coverage. */
typedef struct trial_result explore_run(void *context, const struct fault_trial *trial);

void explore(const struct coverage *coverage, void *context, explore_run *run);

#endif
