/* What a verdict of `check` covers: the guarantee, its scope, the records and the oracles. */
#ifndef SCENARIOS_SRC_COMMANDS_CHECK_SURVEY_H
#define SCENARIOS_SRC_COMMANDS_CHECK_SURVEY_H

#include "reports/records.h"
#include "scenarios/src/commands/check/generator.h"

void survey_print_scope(const struct generator *generator, FILE *file);

/* Fill in the oracles that judged the scenarios of the first of these seeds. */
void survey_oracles(struct generator *generator, struct seed_range seeds, struct report_run *run);

void survey_print_judged(const struct report_run *run, FILE *file);

#endif
