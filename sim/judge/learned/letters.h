/* Whether the copies of a message that are no effects have all that is needed to process it again. */
#ifndef SIM_JUDGE_LEARNED_LETTERS_H
#define SIM_JUDGE_LEARNED_LETTERS_H

#include "sim/judge/learned/reference.h"
#include "sim/judge/learned/study.h"

/* Which copies of a message count. */
enum letters_choice {
    LETTERS_APART = 0, /* those that may be dead letters */
    LETTERS_STRAY,     /* those that lie among its effects, and have the form of none */
    LETTERS_PENDING,   /* those in an outbox or inbox that the worker has not passed on yet */
};

struct letters {
    const struct copy *copies; /* all of the message */
    struct bytes data;
    struct part message;
    struct part inputs; /* the key and attributes on which its effects depend */
    const char *ignored_or_null;
    enum letters_choice choice;
    const struct reference *declared_by_or_null; /* look only in the places that it declares */
};

bool letters_include(const struct letters *letters, const struct copy *copy);

/* The first field of the message that they lack; NULL if they have all. */
const char *letters_lack(const struct letters *letters);

/* Whether they have the message, or all that an effect would have had of it. */
bool letters_make_up_for(const struct letters *letters, const struct effect *effect_or_null);

/* Whether a pending copy has what is needed for an effect. A bare marker, such as a lock, does not count. */
bool letters_wait_for(const struct letters *letters, const struct effect *effect);

/* Find the inputs of each sample among its key and attributes, by changing their values. */
void letters_learn_inputs(struct reference *reference, struct study *study);

#endif
