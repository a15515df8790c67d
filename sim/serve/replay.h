/* Plays one view of a served run to its oracles. */
#ifndef SIM_SERVE_REPLAY_H
#define SIM_SERVE_REPLAY_H

#include "sim/serve/evidence.h"

/* Fills in the results of that view which can be judged, and the counts that it gives. False if
 * memory ran out. */
MUST_USE bool replay_judge(const struct effects *effects,
                           enum evidence_view view,
                           bool is_complete,
                           struct text_pool *pool,
                           struct judgement *judgement);

#endif
