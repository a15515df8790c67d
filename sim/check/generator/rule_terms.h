/* The terms of a rule. Private to the parser, the checks and the interpreter of rules. */
#ifndef SIM_CHECK_GENERATOR_RULE_TERMS_H
#define SIM_CHECK_GENERATOR_RULE_TERMS_H

#include "sim/check/generator/ruleset.h"

enum term_operator {
    TERM_NONE = 0,
    TERM_EQUAL,
    TERM_UNEQUAL,
    TERM_LESS,
    TERM_GREATER,
    TERM_ADD,
    TERM_REMOVE,
};

struct alternative {
    struct setting_value value; /* of a range: its low end */
    uint32_t copy_of;           /* the setting of @PATH, or SETTING_NONE */
    uint32_t word_count;        /* of @PATH{N} */
    uint32_t slash_count;       /* of @PATH[N] */
    uint32_t weight;
    uint64_t step_count; /* of a range */
    uint64_t step;
};

struct term {
    struct term *next;
    const char *text;
    uint32_t setting; /* SETTING_NONE: an option that this sink lacks */
    enum term_operator operation;
    bool is_required; /* written with == */
    struct alternative *alternatives;
    uint32_t alternative_count;
    uint32_t weight_total;
    uint32_t pick; /* index into a recipe */
};

/* Parse the `when` of a rule, or else its `set` or `without`. An invalid term is left out and
 * reported through rule_reject. */
struct term *terms_parse(struct ruleset *rules, const char *text_or_null, bool is_when);

bool term_holds(const struct settings *settings,
                const struct term *term,
                const struct setting_value *values);

/* Whether a term changes or tests the setting with this path. */
bool term_is_about(const struct settings *settings, const struct term *term, const char *path);

/* Whether a term is PATH=-. */
bool term_only_resets(const struct term *term);

/* Keep the first error of a ruleset. */
void rule_reject(struct ruleset *rules, const char *what, const char *problem);

/* Whether a comma-separated list has an item. */
bool list_has(const char *list, const char *item, size_t item_size);

#endif
