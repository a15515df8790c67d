/* What a verdict rests on although no run can show it. A pass names each assumption, and --strict withholds
 * the verdict until the user has settled it. */
#ifndef SIM_OS_ASSUMPTIONS_H
#define SIM_OS_ASSUMPTIONS_H

#include "sim/os/text.h"

struct verdict_assumption {
    struct verdict_assumption *next;
    const char *claim;  /* continues "assuming that" */
    const char *remedy; /* how the user settles it */
};

/* Append copies of both texts, unless the list has that claim. NULL is the empty list.
 * The claim continues "assuming that", and the remedy is a clause such as "give --dead-letters errors". */
void assumptions_add(struct text_pool *pool,
                     struct verdict_assumption **list,
                     const char *claim,
                     const char *remedy);

void assumptions_add_all(struct text_pool *pool,
                         struct verdict_assumption **list,
                         const struct verdict_assumption *more_or_null);

#endif
