/* Reduces the faults of a failing run by running the client again with subsets of them. Each run
 * costs real time and may come out differently, so the search is short and its result is counted
 * afresh. */
#ifndef SIM_SERVE_REDUCE_H
#define SIM_SERVE_REDUCE_H

#include "sim/serve/verdict.h"

enum rerun_result {
    RERUN_PASSES = 0,
    RERUN_FAILS, /* the same oracle is broken */
    RERUN_ABORTED,
};

typedef enum rerun_result reduce_rerun(void *context, struct lines faults);

struct reduction {
    struct lines faults;
    uint32_t confirmations; /* runs with exactly these faults after the search */
    uint32_t reproduced;    /* of these */
};

/* Makes at most runs_max runs. */
struct reduction reduce(const struct served_verdict *failure,
                        uint64_t runs_max,
                        struct text_pool *pool,
                        void *context,
                        reduce_rerun *rerun);

#endif
