/* A worker is a program that fetches its own input, and runs as it is deployed. It has no host protocol:
 * sinkproof sees only its requests and its exit, and sends it signals.
 *
 *   flags.c      its part of the command line
 *   worker.c     its environment
 *   learning/    the fault-free runs that show its source and destination
 *   runs.c       the hooks of a run
 *   instance.c   one process, as a writer of the engine
 *   outbox.c     its requests on their way to the link
 *   call_log.c   the lines of its code that made them, from which own_lines.c chooses for a report
 *   resources.c  what it expects to exist
 *   program.c    its attempts, which spawn.c starts and sim/process runs
 *   launcher.c   what its command finally runs
 *   isolation.c  namespaces, or what stands for them
 *   forks/       the fork servers that all attempts of a JVM come from, and their rehearsal
 *   history.c    what a process did, for a replay
 *   archive.c    the histories of all runs of a check
 *
 * sim/core/engine/feed.h has its input, and scenarios/read/workers its rows. */
#ifndef SIM_WORKER_WORKER_H
#define SIM_WORKER_WORKER_H

#include "sim/os/status.h"
#include "sim/worker/flags.h"

struct hosted;

/* Isolate this process, and give `hosted` the worker's type. Another
 * status than STATUS_OK has been explained on standard error. worker_close must follow either way.
 * `needs_real_time` forbids virtual time. If it becomes true, nothing was explained: open it again. */
MUST_USE enum status
worker_open(struct hosted *hosted, const struct worker_flags *flags, bool *needs_real_time);
void worker_close(struct hosted *hosted);

/* The real servers that it uses, with their versions; NULL if it is no worker, or uses none. */
const char *worker_servers(struct text_pool *pool, const struct hosted *hosted_or_null);

/* If it is a worker, let its processes take any real time from now on. */
void worker_lift_time_limit(struct hosted *hosted);

/* Whether its runs do not repeat. The last one of this process can then be saved as a history. */
bool worker_is_in_real_time(const struct hosted *hosted_or_null);
MUST_USE enum err worker_write_history(const struct hosted *hosted, const char *path);
/* False if secrets were taken out of its requests, so that a replay could differ. */
bool worker_history_is_exact(const struct hosted *hosted);

#endif
