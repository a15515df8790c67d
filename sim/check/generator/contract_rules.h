/* What varies for a hosted sink because of its contract's declarations. */
#ifndef SIM_CHECK_GENERATOR_CONTRACT_RULES_H
#define SIM_CHECK_GENERATOR_CONTRACT_RULES_H

#include "sim/check/generator/generator.h"

/* After all other rules for a hosted sink. */
void contract_add_rules(struct generator *generator);

#endif
