/* From one input of the fuzzer to the next. Random bytes would name settings and draws that no run has, so each
 * mutation changes something that the parent's run really had. All results are runs that some seed could make. */
#ifndef SIM_CHECK_FUZZ_MUTATION_H
#define SIM_CHECK_FUZZ_MUTATION_H

#include "sim/check/stages/probe.h"

/* What the run of an input has shown. */
struct fuzz_parent {
    struct tape recorded;
    const struct choice_offer *offers; /* the draws at which a seed has a choice, in order */
    uint32_t offer_count;
    uint64_t events;
};

/* Change the parent's probe in place. Without a parent, it gets a new seed. `random` decides everything. */
void fuzz_mutate(struct generator *generator,
                 const struct fuzz_parent *parent_or_null,
                 uint64_t random,
                 struct probe *probe);

#endif
