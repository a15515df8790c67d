/* For a constraint that one option violates: a round value that satisfies it, tested by running the
 * same worst cases again with that value. */
#ifndef SIM_CLAIMS_TIMING_REMEDY_H
#define SIM_CLAIMS_TIMING_REMEDY_H

#include "sim/claims/timing/probe.h"

struct timing_remedy {
    nanos value;   /* of the constraint's left side */
    uint32_t runs; /* all that there are; none broke anything */
};

/* False if the left side is not one option, or the value does not pass every run. */
MUST_USE bool timing_remedy_find(struct text_pool *texts,
                                 const struct timing_source *source,
                                 const struct scenario *scenario,
                                 const struct timing_constraint *constraint,
                                 uint32_t runs_max,
                                 struct timing_remedy *remedy);

#endif
