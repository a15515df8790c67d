/* What a service may do with a response that has several items. The entries of the catalogue say which
 * calls have which freedom (failures/responses.def), so each call site gets a cell for it.
 *
 * Only real clients meet them. The sinks in C have the sites of their models. */
#ifndef MODELS_FREEDOMS_H
#define MODELS_FREEDOMS_H

#include "sim/core/model.h"

struct freedom {
    uint32_t count; /* of the items to return. If that is fewer, the page needs a token. */
    bool is_reversed;
};

/* Draw while a request is handled. `count` is how many items its response would have. */
struct freedom freedom_draw(const struct model_env *env, uint32_t count);

/* The same for a look-up of `count` keys, of which `found` exist. */
struct freedom freedom_draw_look_up(const struct model_env *env, uint32_t count, uint32_t found);

/* The same for the rows of a query without ORDER BY, none of which is left out. */
struct freedom freedom_draw_order(const struct model_env *env, uint32_t count);

/* The index of the item that comes at a place of the response. */
static inline uint32_t freedom_index(struct freedom freedom, uint32_t place)
{
    CHECK(place < freedom.count);
    return freedom.is_reversed ? freedom.count - 1 - place : place;
}

#endif
