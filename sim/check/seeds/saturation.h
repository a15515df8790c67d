/* When the seeds of a default check have long shown nothing new about the program.
 *
 * A seed is news if it reaches a branch, a call site or a kind of event that no earlier run of any stage has
 * reached. Runs are taken in the order in which they were planned, so the result does not depend on --jobs. */
#ifndef SIM_CHECK_SEEDS_SATURATION_H
#define SIM_CHECK_SEEDS_SATURATION_H

#include "sim/sweep/footprint.h"

/* Set the first three fields and zero the rest. */
struct saturation {
    uint32_t patience; /* in seeds */
    uint32_t plain;    /* the patience begins after so many seeds */
    uint32_t most;
    /* private */
    uint32_t seeds;
    uint32_t seeds_at_news;
    struct footprint known;
};

void saturation_see_probe(struct saturation *saturation, const struct footprint *footprint);
void saturation_see_seed(struct saturation *saturation, const struct footprint *footprint);

/* How many seeds must run in all, unless one of them is news. It never falls. */
uint32_t saturation_goal(const struct saturation *saturation);

#endif
