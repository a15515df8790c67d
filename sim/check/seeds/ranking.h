/* The order in which a default check takes its seeds, so that it can end before the last.
 *
 * The first hundred keep their places, and so do the later large runs. Every other place goes to the seed with the
 * rarest combinations so far. A combination is a choice of the rules, such as an outage or an error code, beside
 * the value of any setting. Most late bugs need two such things at once, for example a denied request and a batch
 * of one row. The order needs no run, so it is the same on every machine. */
#ifndef SIM_CHECK_SEEDS_RANKING_H
#define SIM_CHECK_SEEDS_RANKING_H

#include "sim/check/generator/generator.h"
#include "sim/sweep/sweep.h"

/* These have each kind of large run. */
constexpr uint32_t ranking_plain_seeds = 100;

/* Each of the seeds from 1 to `count` once. The list lies in the session's texts. */
struct seed_list ranking_of_seeds(struct generator *generator, uint32_t count);

#endif
