/* Masked values that two effects of a message have in common, such as a new id in a row and in the event that
 * announces it. A fault may change such a value, but the later effect must still refer to the earlier one. */
#ifndef SIM_JUDGE_LEARNED_TIES_H
#define SIM_JUDGE_LEARNED_TIES_H

#include "sim/judge/learned/survey.h"

struct tie_end {
    const struct effect *effect;
    const struct part_field *field;
};

struct tie {
    const struct tie *next;
    struct tie_end value;  /* a field or a word */
    struct tie_end holder; /* a whole field that has it */
    /* The effect that was always written last, or NULL. */
    const struct effect *later_or_null;
    bool is_time; /* a second attempt lawfully has another, so a difference is no harm */
};

void ties_learn(struct reference *reference, const struct survey *survey);

/* For a tie between two fields of one effect. */
bool ties_hold_within(const struct tie *tie, const struct copy *copy);

/* A copy among those of one message that refers to nothing that is stored; or NULL. */
const struct copy *ties_find_dangling(const struct tie *tie, const struct copy *copies);

#endif
