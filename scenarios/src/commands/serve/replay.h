/* Plays one view of a served run to its oracles. */
#ifndef SCENARIOS_SRC_COMMANDS_SERVE_REPLAY_H
#define SCENARIOS_SRC_COMMANDS_SERVE_REPLAY_H

#include "scenarios/src/commands/serve/evidence.h"

/* Fills in the results of that view which can be judged, and the counts that it gives. False if
 * memory ran out. */
MUST_USE bool replay_judge(const struct effects *effects,
                           enum evidence_view view,
                           bool is_complete,
                           struct text_pool *pool,
                           struct judgement *judgement);

#endif
