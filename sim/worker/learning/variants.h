/* Makes samples and setups with slightly other values, to show which stored fields are computed from them. One
 * character of a value changes, so that it keeps its form: "north" becomes "morth", and 1250 becomes 2250. */
#ifndef SIM_WORKER_LEARNING_VARIANTS_H
#define SIM_WORKER_LEARNING_VARIANTS_H

#include "sim/judge/learn/experiments.h"
#include "sim/os/text.h"

/* Variant 0 has other numbers, and variant N another text in its Nth string. Each keeps the form of the value,
 * so that a date stays one. Empty if the sample has no such variant. */
struct bytes variants_make(struct text_pool *pool, struct bytes sample, uint32_t variant);

/* A key or the value of an attribute, with one other character. */
struct bytes variants_of_text(struct text_pool *pool, struct bytes text);

enum setup_syntax {
    SYNTAX_TEXT = 0, /* each word is a value */
    SYNTAX_JSON,
    SYNTAX_SQL, /* the literals after VALUES are */
};

/* One variant of all entries of a setup. */
struct setup_variant {
    uint32_t number;   /* as in experiments.h */
    struct bytes keys; /* the text of the samples */
    bool has_change;   /* read */
    /* private */
    uint32_t key_count;
    uint32_t value_count;
};

/* The content of the next entry. Each value keeps its form. */
struct bytes variants_of_setup(struct text_pool *pool,
                               struct bytes content,
                               enum setup_syntax syntax,
                               struct setup_variant *variant);

#endif
