/* When a check of a JVM lets its search use rehearsed forks, and whether their results may stand. See
 * sim/worker/forks/rehearsal.h. */
#ifndef SIM_CHECK_STAGES_REHEARSALS_H
#define SIM_CHECK_STAGES_REHEARSALS_H

#include "sim/check/stages/stage.h"

/* Call between turns. It rehearses once enough runs are ahead to pay for that. */
void rehearsals_consider(struct stages *stages, bool has_cells_left, uint64_t seeds_left);

/* After the search: repeat its findings, its first run without a verdict and its samples in cold
 * processes. All later attempts are cold too. If one disagrees, say so and return false. The search must
 * then begin again, because its passing runs cannot be trusted either. */
bool rehearsals_are_confirmed(struct stages *stages);

#endif
