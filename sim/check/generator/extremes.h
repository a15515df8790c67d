/* The few runs of a hosted sink that are much larger or longer than the rest. Each kind gets the same
 * share of the budget, by its estimated cost, at fixed seeds. So the share does not depend on luck,
 * the machine, --jobs or sharding. */
#ifndef SIM_CHECK_GENERATOR_EXTREMES_H
#define SIM_CHECK_GENERATOR_EXTREMES_H

#include "sim/check/generator/ruleset.h"

/* A term for rules that can end a job early. The other runs are rare, and must reach their end. */
#define EXTREMES_MAY_STOP "$scale=no|flood|surge|wide|idle"

/* Draw $scale and choose a $plan that fits it. Call this before any rule reads $plan. */
void extremes_add_plans(struct ruleset *rules);

/* Set the sizes. Call this after the rules that draw ordinary ones. */
void extremes_add_sizes(struct ruleset *rules);

/* Give a recipe the $scale of its seed, and the options that this kind of run needs. */
void extremes_schedule(const struct ruleset *rules, uint64_t seed, struct pick *recipe);

/* What lies beyond even these runs, in words. */
const char *extremes_limits(const struct settings *settings, uint32_t rows_max_or_zero);

#endif
