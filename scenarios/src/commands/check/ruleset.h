/* The rules of scenarios/src/setup/services/rules.h, parsed and applied.
 *
 * A recipe holds one pick per term. A seed gives a recipe, and a recipe gives the values of all
 * settings. Shrinking changes the recipe, not the values, so its results obey every rule and stay
 * within the scope of the guarantee. The recipe of all zeros is the simplest. */
#ifndef SCENARIOS_SRC_COMMANDS_CHECK_RULESET_H
#define SCENARIOS_SRC_COMMANDS_CHECK_RULESET_H

#include "scenarios/src/commands/check/settings.h"
#include "scenarios/src/setup/services/rules.h"

struct pick {
    uint32_t alternative;
    uint64_t steps; /* above the low end of a range */
};

struct rule {
    struct rule *next;
    const char *scope_or_null;
    const char *condition_or_null;
    struct term *when; /* private */
    struct term *set;  /* private */
    bool overridden;   /* of a scope rule: a pinned value broke it in the last ruleset_apply */
    bool waived;       /* the pinned values leave no way to keep it */
};

/* Set `settings` and zero the rest. All memory is in the pool of the settings. */
struct ruleset {
    struct settings *settings;
    struct rule *first; /* without those that the sink's traits rule out */
    struct rule *last;
    uint32_t pick_count; /* of a recipe */
    const char *error;   /* about the first term that could not be parsed, or NULL */
};

void ruleset_add(struct ruleset *rules, const struct wiring_rule *source);
void ruleset_add_table(struct ruleset *rules, const struct wiring_rule *table_or_null);

void ruleset_draw(const struct ruleset *rules, uint64_t seed, struct pick *recipe);

/* The highest `steps` of an alternative of a pick. */
uint64_t ruleset_step_count(const struct ruleset *rules, uint32_t pick, uint32_t alternative);

/* The values that a recipe gives, in the pool. */
struct setting_value *
ruleset_apply(struct ruleset *rules, const struct pick *recipe, struct text_pool *texts);

#endif
