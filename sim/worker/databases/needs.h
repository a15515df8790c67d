/* Finds out from a trial run which real databases a worker needs, and says so. */
#ifndef SIM_WORKER_DATABASES_NEEDS_H
#define SIM_WORKER_DATABASES_NEEDS_H

#include "sim/worker/learning/state.h"

/* After a trial run, while its record lasts. True if the run must be repeated with a further server.
 * A saved failure that used none is repeated without, unless the worker can no longer do its work so. */
bool database_needs_learn(const struct learning *learning);

/* Lines for a refusal, each after a newline: how to install the servers that were missed. May be empty. */
const char *database_needs_advice(const struct worker *worker);
/* The same for a refusal that quotes a syntax error of MariaDB. */
const char *database_needs_dialect(const char *problem);

/* After each trial run: see whether a write was acknowledged weakly. */
void database_needs_see_writes(struct worker *worker, const struct world *world);

/* Why the trial run allows no verdict although it has stored its rows; or NULL. */
const char *database_needs_refusal(const struct worker *worker);

/* What to add to the name of a request that no model implements; may be empty. */
const char *database_needs_hint(struct bytes unserved);

/* Whether the trial runs have used the relay for nothing but look-ups, whose errors refuse no write. */
bool database_needs_only_look_ups(const struct worker *worker);

void database_needs_announce(const struct learning *learning);

#endif
