/* Compares what the calls of one sink do about the same failure. Each difference is a note or a caution,
 * because a job that fails keeps its guarantee. */
#ifndef SIM_CHECK_CHECKLIST_REACTIONS_H
#define SIM_CHECK_CHECKLIST_REACTIONS_H

#include "sim/check/checklist/cells.h"

/* Note the calls that fail the job at a transient failure which another call retries. */
void reactions_compare(struct generator *generator, const struct cells *cells);

/* Repeat an outage of each call with each small number among the sink's settings raised. If that makes
 * some calls try longer, it is a retry setting, and a caution names the calls that ignore it. These runs
 * do not count towards the verdict. */
MUST_USE enum status reactions_try_settings(struct stages *stages, const struct cells *cells);

#endif
