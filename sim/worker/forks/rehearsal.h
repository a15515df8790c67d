/* A fork of a JVM interprets and links the same code as the last one did. So a copy of the fork server
 * first runs a fixed list of attempts itself, which count for nothing. Its forks are several times as fast.
 *
 * They also inherit the static state of the libraries, so they may search, but only a cold process may
 * accuse; see origins.h. The other side is Rehearsal.java.
 *
 * Before its checklist or at least 20 seeds, a JVM worker or Flink job rehearses: one JVM runs some
 * attempts that do not count, and so compiles the libraries. The search uses forks of that JVM,
 * which load your classes anew but inherit the static fields of most libraries. The check says if
 * it cannot rehearse, and why.
 *
 * The trial runs, the failures at a library's first use, each finding and the seeds of `--repeat`
 * still run cold. If a cold run differs from its rehearsed one, the search begins again with cold
 * attempts. A bug that needs a library's first use and another fault can be missed;
 * `SINKPROOF_NO_REHEARSAL=1` makes every attempt cold. */
#ifndef SIM_WORKER_FORKS_REHEARSAL_H
#define SIM_WORKER_FORKS_REHEARSAL_H

#include <stdbool.h>

struct hosted;

/* Whether it is a worker or job whose command starts a JVM directly. */
bool rehearsal_applies(const struct hosted *hosted);

/* Whether it runs in a JVM, the user allows a rehearsal, and rehearsal_run has not been called. */
bool rehearsal_is_due(const struct hosted *hosted);

/* Call between runs. Returns NULL if the processes that are forked from now on get rehearsed attempts,
 * and otherwise why they do not. */
const char *rehearsal_run(struct hosted *hosted);

bool rehearsal_is_used(const struct hosted *hosted);

/* Start the first attempt of the next run cold. */
void rehearsal_skip_once(struct hosted *hosted_or_null);

/* The processes that are forked from now on get cold attempts. */
void rehearsal_discard(struct hosted *hosted);

#endif
