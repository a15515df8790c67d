/* What a worker's first run teaches about starting it cheaply. All later runs use it.
 *
 *   runtime  notes in the first run      afterwards
 *   -------  --------------------------  ---------------------------------------------------------
 *   Python   its imports and what they   the fork server makes the harmless ones (import_watch.py)
 *            do
 *   JVM      its classes and class path  the fork server loads the libraries (ForkServer.java), or else
 *                                        each JVM maps a class data archive (ArchiveDump.java)
 *
 * If a step fails, the worker starts as it did in the first run. */
#ifndef SIM_WORKER_START_CACHE_H
#define SIM_WORKER_START_CACHE_H

#include "sim/worker/forks/origins.h"

#define START_CACHE_VARIABLE "SINKPROOF_START_CACHE" /* names the folder */

/* Zero it to begin. */
struct start_cache {
    bool was_opened;
    bool needs_other_run;       /* may be set: the last one ended early, for lack of a database */
    const char *folder_or_null; /* NULL once it is complete */
    struct origins origins;
};

/* Call before a run. The first call makes the folder, and adds its variable to the command's. */
void start_cache_open(struct start_cache *cache,
                      struct text_pool *pool,
                      struct worker_command *command);

const char *start_cache_java_flag(struct text_pool *pool, const char *folder);

/* Call between runs, in the process that opened it. Returns whether
 * running fork servers are now out of date. */
bool start_cache_complete(struct start_cache *cache);

#endif
