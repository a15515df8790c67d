/* Rows whose keys nearly collide. Rows 1 and 2 are a pair, as are 3 and 4, and so on. The keys of a
 * pair differ so little that a careless name or id for them is the same. */
#ifndef SCENARIOS_READ_CONTRACTS_NEAR_KEYS_H
#define SCENARIOS_READ_CONTRACTS_NEAR_KEYS_H

#include "scenarios/read/contracts/type.h"

/* In the order of the values of workload.near_keys. */
enum near_kind {
    NEAR_NONE = 0,
    NEAR_SAMPLES,     /* the first rows keep the keys of the user's samples */
    NEAR_PART,        /* one field of a compound key differs */
    NEAR_BOUNDARY,    /* (1, 12) and (11, 2) */
    NEAR_SEPARATOR,   /* ("a-1", "b") and ("a", "1-b") */
    NEAR_CASE,        /* "ab" and "Ab" */
    NEAR_PUNCTUATION, /* "a:1" and "a@1" */
    NEAR_DASH,        /* "a-1" and "a_1" */
    NEAR_LATE,        /* the last character of a key that is as long as the longest sample */
    NEAR_LONG,        /* the same, of a key that is too long for the name of a task */
    NEAR_HASH_CODE,   /* "Aa" and "BB", which have one hash code in Java */
    NEAR_NON_ASCII,   /* two letters that are equal once a key is reduced to ASCII */
    NEAR_KIND_COUNT,
};

struct near_keys {
    enum near_kind kind;
    uint32_t field; /* an index into the key */
    bool is_apart;  /* each row also keeps a number of its own, so that nothing collides */
};

/* Whether production may have such keys. */
enum near_fit {
    NEAR_IMPOSSIBLE = 0, /* the key has no such field */
    NEAR_UNLIKELY,       /* the samples have another shape, or the destination may equate them */
    NEAR_LIKELY,         /* nothing rules them out, but the sink may refuse the values */
    NEAR_CERTAIN,        /* the values are those of the samples */
};

enum near_fit near_keys_fit(const struct hosted_type *type, struct near_keys near);

/* Give a row the key with this number, from 1. The fit must not be NEAR_IMPOSSIBLE. */
struct bytes near_keys_apply(struct text_pool *pool,
                             const struct hosted_type *type,
                             struct near_keys near,
                             struct bytes row,
                             uint32_t number);

#endif
