/* Rules derived from a sink's option table, so that the options of any plugin are varied. */
#ifndef SIM_CHECK_GENERATOR_OPTION_RULES_H
#define SIM_CHECK_GENERATOR_OPTION_RULES_H

#include "sim/check/generator/ruleset.h"

/* Add the rules that draw each option. No size is drawn too small for the largest record. */
void option_rules_add(struct ruleset *rules, uint64_t record_bytes_max);

/* Add the rules that set budgets.attempts, where the service's rules have not, to the smallest retry
 * budget among the options. */
void option_rules_add_budget(struct ruleset *rules);

/* After the service's rules: the condition that text options stay as those rules left them. */
void option_rules_add_names(struct ruleset *rules);

/* Likewise: no long pause beside a flush timer so fast that the run would never end. */
void option_rules_add_fast_timers(struct ruleset *rules);

#endif
