/* The JVMs of one command, kept from one check to the next, since Flink, its planner and a client library take
 * longer to load and compile than a short check takes to run.
 *
 * The process that creates the set starts them all. The processes that it forks inherit their descriptors, borrow
 * them, and give them back when they exit. Two launches share JVMs if their commands and variables are equal, so
 * whatever differs between checks is left out of the command and sent in a line, `load`.
 *
 * The Java and SQL checks of one command share their JVMs if they have the same class path,
 * variables and `--tls`, and are both SQL or have their classes in one package. A check that has
 * used such a JVM repeats its sampled seeds (`--repeat`) in a new one. If a run differs there, the
 * whole search begins again in new JVMs. With `--repeat 0`, a check does not use the JVMs of
 * earlier checks, because no repeat would confirm their runs. Other JVMs are kept only up to 2 GiB
 * in all, so put checks of one kind together in sinkproof.yaml. */
#ifndef SIM_PROCESS_CHILD_SPARES_H
#define SIM_PROCESS_CHILD_SPARES_H

#include "sim/process/child/guest.h"

/* NULL if there is no memory or temporary folder. */
struct spares *spares_create(void);
void spares_destroy(struct spares *spares_or_null);

/* End all its JVMs. */
void spares_clear(struct spares *spares_or_null);

/* The temporary folder of its JVMs. */
const char *spares_folder(const struct spares *spares);

/* Where the certificates of --tls are kept, since a JVM reads them only once. The set destroys them. */
struct tls **spares_tls(struct spares *spares);

/* Have so many JVMs of this launch wait for processes that are forked later. With `is_reserved`, the caller gets
 * none of them, so that it repeats runs in another process. A fork can only borrow, and this does nothing there. */
void spares_stock(const struct launch *launch, uint32_t count, bool is_reserved);

/* Like guest_start and guest_stop, which they are for a launch without spares. With `is_cold`, the JVM has run
 * nothing else. Only a guest that is between runs may be given back. */
const char *
spares_take(struct guest *child, const struct launch *launch, nanos hang_after, bool is_cold);
void spares_give_back(struct guest *child, const struct launch *launch);

#endif
