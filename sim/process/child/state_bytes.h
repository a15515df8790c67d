/* A sink's states and committables between the host and the engine. They may name a file in the
 * child's temporary folder, whose path differs in each process. The engine gets a fixed text in its
 * place, so that the digest of a run is the same in all of them. */
#ifndef SIM_PROCESS_CHILD_STATE_BYTES_H
#define SIM_PROCESS_CHILD_STATE_BYTES_H

#include "sim/process/child/guest.h"

struct bytes
state_bytes_from_child(struct text_pool *pool, const struct guest *child, struct bytes data);
struct bytes
state_bytes_for_child(struct text_pool *pool, const struct guest *child, struct bytes data);

#endif
