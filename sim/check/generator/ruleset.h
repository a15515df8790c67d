/* The rules of scenarios/read/services/rules.h, parsed and applied.
 *
 * A recipe holds one pick per term. A seed gives a recipe, and a recipe gives the values of all
 * settings. Shrinking changes the recipe, not the values, so its results obey every rule. The recipe
 * of all zeros is the simplest.
 *
 * A lifted condition has a pick too, whose simplest value keeps it. So a shrunk failure is outside
 * only the conditions that it needs to be outside of. */
#ifndef SIM_CHECK_GENERATOR_RULESET_H
#define SIM_CHECK_GENERATOR_RULESET_H

#include "scenarios/read/services/rules.h"
#include "sim/check/generator/settings.h"

#define CONDITION_MAX 64u

struct pick {
    uint32_t alternative;
    uint64_t steps; /* above the low end of a range */
};

struct condition {
    const char *name;
    const char *sentence;
    bool is_exception; /* it allows a stop or drops an oracle, instead of avoiding a situation */
    bool is_liftable;  /* lifting it changes some setting */
    bool is_lifted;    /* set by the caller */
    uint32_t pick;
};

struct rule {
    struct rule *next;
    const struct wiring_rule *source;
    struct condition *condition_or_null;
    uint64_t stop_reasons; /* bits of those that it allows */
    bool waived;           /* set by the caller: the user's settings mostly contradict it */
    /* Of the last ruleset_apply: */
    bool applied;
    bool lifted;
    const struct setting *contradicted_by_or_null; /* a pinned setting that it needs otherwise */
    /* private */
    struct term *when;
    struct term *set;
    struct term *without;
};

#define TUNING_CHANGES_MAX 64u

/* The settings of a probe; see probe.h. */
struct tuning {
    struct tuning_change {
        struct setting_value value;
        uint32_t setting;
        bool is_forced;
    } changes[TUNING_CHANGES_MAX];
    uint32_t count;
    uint64_t dropped; /* bit per change that does not apply */
    struct text_pool texts;
};

/* Set `settings` and zero the rest. All memory is in the pool of the settings. */
struct ruleset {
    struct settings *settings;
    struct rule *first; /* without those that cannot apply to this sink */
    struct rule *last;
    struct condition conditions[CONDITION_MAX];
    uint32_t condition_count;
    uint32_t pick_count;  /* of a recipe */
    const char *error;    /* what is wrong with the first invalid rule, or NULL */
    struct tuning tuning; /* set by the caller */
    const char
        *paced_by_or_null; /* the path of the interval that runs are stretched to; see pace.h */
    /* private */
    struct term **draws; /* by pick */
    struct variable *variables;
    struct sentence *sentences;
};

void ruleset_add(struct ruleset *rules, const struct wiring_rule *source);
void ruleset_add_table(struct ruleset *rules, const struct wiring_rule *table_or_null);

/* Call after the last rule, and then read `error`. */
void ruleset_finish(struct ruleset *rules);

/* The condition with a name, or NULL. */
struct condition *ruleset_condition(struct ruleset *rules, struct bytes name);

/* Whether some rule switches an oracle on. */
bool ruleset_names_oracle(const struct ruleset *rules, const char *name);

/* Whether some rule gives a setting another value than its default, and the user has not fixed it. */
bool ruleset_varies(const struct ruleset *rules, const char *path);

/* Whether the tuning has a preferred value for a setting. */
bool ruleset_prefers(const struct ruleset *rules, uint32_t setting);

/* Whether some rule can give a setting the value that it has. */
bool ruleset_admits(const struct ruleset *rules,
                    uint32_t setting,
                    const struct setting_value *values);

/* Change what lies outside a condition that is not lifted. The values need not come from a recipe. */
void ruleset_confine(const struct ruleset *rules, struct setting_value *values);

void ruleset_draw(const struct ruleset *rules, uint64_t seed, struct pick *recipe);

/* A value of one alternative of a pick, spread as in ruleset_draw. */
struct pick
ruleset_draw_in(const struct ruleset *rules, uint32_t pick, uint32_t alternative, uint64_t random);

/* Whether ruleset_draw can give this value at an index, which may be any number. */
bool ruleset_can_draw(const struct ruleset *rules, uint32_t index, struct pick pick);

/* The highest `steps` of an alternative of a pick. */
uint64_t ruleset_step_count(const struct ruleset *rules, uint32_t pick, uint32_t alternative);

/* The values that a recipe gives, in the pool. */
struct setting_value *
ruleset_apply(struct ruleset *rules, const struct pick *recipe, struct text_pool *texts);

#endif
