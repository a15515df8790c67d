/* The first step in shrinking a costly run: keep only the faults in the finding's chain. */
#ifndef SIM_SWEEP_EXPLORATION_FOCUS_H
#define SIM_SWEEP_EXPLORATION_FOCUS_H

#include "sim/run/reproducer.h"

/* Replace a recorded tape with a shorter one, in the pool, whose run had the culprit's cause. False if there
 * is none. It takes at most five runs. */
bool focus_tape(struct text_pool *texts,
                struct reproducer *reproducer,
                const struct culprit *culprit,
                struct tape *tape);

#endif
