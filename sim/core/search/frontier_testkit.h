/* Explores a space in one process, for tests. The product spreads the same steps over workers. */
#ifndef SIM_CORE_SEARCH_FRONTIER_TESTKIT_H
#define SIM_CORE_SEARCH_FRONTIER_TESTKIT_H

#include "sim/core/search/frontier.h"

/* Make everything from here on, until made_max things were made in all (0: no limit). on_found may be NULL. */
static inline enum err frontier_run(struct frontier *frontier,
                                    uint64_t made_max,
                                    void (*on_found)(void *, const struct space_found *),
                                    void *context)
{
    const struct space *space = &frontier->options.space;
    struct space_found found;
    do {
        struct frontier_place place = {0};
        const uint64_t things = frontier_things(frontier);
        while (frontier->done < things) {
            if (made_max != 0 && frontier->made >= made_max) {
                return ERR_OK;
            }
            frontier_locate(frontier, frontier->done, &place);
            if (frontier->level == 0) {
                space->root(space->context, &found);
            } else {
                space->visit(space->context, frontier->level, place.node, place.child, &found);
            }
            const enum err error = frontier_take(frontier, &found);
            if (error != ERR_OK) {
                return error;
            }
            if (on_found != NULL) {
                on_found(context, &found);
            }
        }
    } while (frontier_advance(frontier));
    return ERR_OK;
}

#endif
