/* A worker's history holds the digest of its run, and that run has every served model. So a model that
 * is added to them has no `digest`, and a run's digest numbers the nodes as if it were not there. */
#ifndef SIM_CORE_DIGEST_NODES_H
#define SIM_CORE_DIGEST_NODES_H

#include "sim/core/model.h"

/* Such models are the last services, and the nodes of the job follow theirs. */
static inline uint32_t digest_node_number(const struct world *world, uint32_t node)
{
    uint32_t number = node;
    for (uint32_t i = world->service_count; i > 0 && world->services[i - 1].type->digest == NULL;
         i--) {
        number -= node > world->services[i - 1].node;
    }
    return number;
}

#endif
