/* A fork of a JVM interprets and links the same code as the last one did. So a copy of the fork server
 * first runs a fixed list of attempts itself, which count for nothing. Its forks are several times as fast.
 *
 * They also inherit the static state of the libraries, so they may search, but only a cold process may
 * accuse; see origins.h. The other side is Rehearsal.java. */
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
