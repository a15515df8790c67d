/* One sweep over the scenarios of a generator. */
#ifndef SIM_CHECK_SEEDS_TRIAL_H
#define SIM_CHECK_SEEDS_TRIAL_H

#include "sim/check/check.h"
#include "sim/sweep/sweep.h"

/* The seeds of --seeds, or else the default budget divided by `fraction`. */
struct seed_range trial_seeds(const struct generator *generator, uint32_t fraction);

/* Seeds to run, and when to end before the last; see sweep_options. */
struct trial_plan {
    struct seed_range seeds;
    struct seed_list chosen;
    uint64_t stop_oracles;
    uint64_t patience;
    nanos duration; /* of all seeds so far, if that is shorter than --for; 0: no limit */
};

/* These return STATUS_OK, or STATUS_INTERNAL with a line on standard error. */

/* Run the seeds by themselves, while the stages are closed. */
MUST_USE enum status trial_run(struct check *check, struct trial_plan plan, struct sweep *sweep);

/* Add up to `count` further seeds of a hosted sink to the sweep of the stages. */
MUST_USE enum status trial_continue(struct check *check, struct trial_plan plan, uint64_t count);

/* Add the remaining seeds if `runs_rest`. The workers then shrink the findings, and end. */
MUST_USE enum status trial_finish(struct check *check, struct trial_plan plan, bool runs_rest);

#endif
