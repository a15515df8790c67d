/* Which faults were tried on which methods, over all runs. */
#ifndef SIM_SERVE_COVERAGE_H
#define SIM_SERVE_COVERAGE_H

#include "sim/serve/verdict.h"

/* A method or site that a run reached, and a fault that it offers. */
struct fault_pair {
    const char *point; /* both are static */
    const char *name;
    struct fault_track learned; /* of the point, from the first run that reached it */
    uint8_t family;             /* enum fault_family */
    uint8_t obstacle;           /* enum fault_obstacle */
    bool is_write;
    bool is_tried;
};

/* Zeroed, it is empty. */
struct coverage {
    struct buffer pairs; /* struct fault_pair */
};

/* Add what a run reached and injected. Of faults that are alike, the first stands for all. */
void coverage_add(struct coverage *coverage, const struct backend *backend);

/* Lines that say what was tried, what was not, and why. */
struct lines coverage_describe(const struct coverage *coverage, struct text_pool *pool);

void coverage_fini(struct coverage *coverage);

#endif
