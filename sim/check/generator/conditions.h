/* The named conditions of a ruleset: lifting them, and telling which ones a scenario is outside of. */
#ifndef SIM_CHECK_GENERATOR_CONDITIONS_H
#define SIM_CHECK_GENERATOR_CONDITIONS_H

#include "sim/check/generator/ruleset.h"

/* A bit per index into ruleset.conditions. */
typedef uint64_t condition_set;

condition_set condition_bit(const struct ruleset *rules, const struct condition *condition);

/* Lift the conditions in a comma-separated list. False with a line on standard error. */
MUST_USE bool conditions_lift(struct ruleset *rules, const char *names);

/* Decide what to do about rules that the user's settings contradict. A rule that they contradict in
 * most scenarios is waived; the scenarios of any other are drawn again. Returns a line for each
 * setting that costs scenarios, or "". */
const char *conditions_weigh_pins(struct ruleset *rules);

/* The rule that keeps the scenario of the last ruleset_apply from being used, or NULL. */
const struct rule *conditions_broken_rule(const struct ruleset *rules);

/* Whether the user's settings break a condition in most scenarios. */
bool condition_is_waived(const struct ruleset *rules, const struct condition *condition);

/* The conditions that the scenario of a recipe is outside of, because they are lifted or waived.
 * Ends with a ruleset_apply of that recipe. */
condition_set conditions_left(struct ruleset *rules, const struct pick *recipe);

/* For the report of a failure: each condition that was left, and its known hazards. */
const char *const *
conditions_notes(struct ruleset *rules, const struct pick *recipe, size_t *count);

/* The same for a set of conditions. The hazards are those of the rules that are marked as applied. */
const char *const *
conditions_describe(const struct ruleset *rules, condition_set left, size_t *count);

#endif
