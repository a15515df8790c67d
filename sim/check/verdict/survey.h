/* What a check assumed and what it judged: the conditions of the guarantee, and in how many runs each
 * condition and each oracle applied. */
#ifndef SIM_CHECK_VERDICT_SURVEY_H
#define SIM_CHECK_VERDICT_SURVEY_H

#include "reports/records.h"
#include "sim/check/generator/generator.h"
#include "sim/sweep/summary.h"

#include <stdio.h>

void survey_print_scope(const struct generator *generator, FILE *file);

/* Count a run of the generator's current scenario. */
void survey_tally(struct generator *generator, const struct result *result, uint64_t *tallies);

/* Runs of a sweep that were outside a condition. */
uint64_t survey_runs_outside(const struct summary *summary, uint32_t condition_index);

/* Fill the conditions and oracles of a record from the tallies. Returns lines on the conditions that
 * the sink broke. */
const char *
survey_fill(struct generator *generator, const struct summary *summary, struct report_run *run);

void survey_print_counts(const struct generator *generator,
                         const struct summary *summary,
                         const struct report_run *run,
                         FILE *file);

#endif
