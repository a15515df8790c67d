/* Tries keys that nearly collide, in runs without faults. A failure is a finding if production may have
 * such keys, and otherwise a caution. */
#ifndef SIM_CHECK_KEYS_COLLISIONS_H
#define SIM_CHECK_KEYS_COLLISIONS_H

#include "sim/check/stages/stage.h"

/* Let some seeds have rows that share all but one field of their key. */
void collisions_add_rule(struct generator *generator);

/* Run after a trial run that has passed. Returns the statuses of stage_run. */
MUST_USE enum status collisions_stage(struct stages *stages);

#endif
