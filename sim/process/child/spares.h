/* The JVMs of a SQL job, kept from one check to the next, since Flink's planner takes seconds to
 * load. The process that creates the set starts them all. Its workers inherit their descriptors,
 * borrow them, and give them back when they exit. A JVM is told which table to load. */
#ifndef SIM_PROCESS_CHILD_SPARES_H
#define SIM_PROCESS_CHILD_SPARES_H

#include "sim/process/child/guest.h"

/* NULL if there is no memory or temporary folder. */
struct spares *spares_create(void);
void spares_destroy(struct spares *spares_or_null);

/* Have the launch use options->spares_or_null. */
void spares_join(struct text_pool *pool, const struct options *options, struct launch *launch);

/* Have a JVM of this launch wait for each worker. Call it while there are no workers. With
 * `is_reserved`, the caller gets none of them, so that it repeats runs in another process. */
void spares_stock(const struct launch *launch, bool is_reserved);

/* Like guest_start and guest_stop, which they are for a launch without spares. Only a guest that is
 * between runs may be given back. */
const char *spares_take(struct guest *child, const struct launch *launch, nanos hang_after);
void spares_give_back(struct guest *child, const struct launch *launch);

#endif
