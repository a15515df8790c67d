/* Probes that tie a model's code to its clauses, so that a test can show that it exercises the
 * clauses it names (models/clause_testkit.h). Release builds contain no probes. */
#ifndef MODELS_CLAUSE_PROBE_H
#define MODELS_CLAUSE_PROBE_H

#include "sinks/base/check.h"

#include <stdint.h>

/* Put this in the branch where a clause decides the result. ids are separated by spaces. */
#if CHECK_SLOW_ON
#    define CLAUSE_APPLIES(ids) clause_probe_hit(ids)
#else
#    define CLAUSE_APPLIES(ids) ((void)0)
#endif

#define CLAUSE_PROBE_MAX 64

void clause_probe_hit(const char *ids_or_null);

/* Watch at most CLAUSE_PROBE_MAX ids, or none. Returns the hits of the previous watch: bit n stands
 * for its n-th id. */
uint64_t clause_probe_watch(const char *ids_or_null);

#endif
