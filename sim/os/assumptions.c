#include "sim/os/assumptions.h"

#include <string.h>

void assumptions_add(struct text_pool *pool,
                     struct verdict_assumption **list,
                     const char *claim,
                     const char *remedy)
{
    while (*list != NULL && strcmp((*list)->claim, claim) != 0) {
        list = &(*list)->next;
    }
    if (*list == NULL) {
        *list = text_memory(pool, 1, sizeof(**list));
        (*list)->claim = text_format(pool, "%s", claim);
        (*list)->remedy = text_format(pool, "%s", remedy);
    }
}

void assumptions_add_all(struct text_pool *pool,
                         struct verdict_assumption **list,
                         const struct verdict_assumption *more_or_null)
{
    for (const struct verdict_assumption *more = more_or_null; more != NULL; more = more->next) {
        assumptions_add(pool, list, more->claim, more->remedy);
    }
}
