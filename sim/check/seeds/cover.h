/* The seeds of --quick: a few ordinary ones that together draw the most different settings, and the first
 * of each cheap kind of large run; with --seeds, of each kind in that range.
 * The choice needs no run, so it is the same on every machine. */
#ifndef SIM_CHECK_SEEDS_COVER_H
#define SIM_CHECK_SEEDS_COVER_H

#include "sim/check/generator/generator.h"
#include "sim/sweep/sweep.h"

/* At least one of the range. The list lies in the session's texts. */
struct seed_list cover_seeds(struct generator *generator, struct seed_range range);

#endif
