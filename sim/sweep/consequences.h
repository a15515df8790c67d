/* Which properties must still hold where one is expected to fail. One hazard trips several oracles:
 * a lost record breaks at-least-once and value-intact alike. It explains no duplicate and no leak. */
#ifndef SIM_SWEEP_CONSEQUENCES_H
#define SIM_SWEEP_CONSEQUENCES_H

#include "scenarios/read/load/scenario.h"

/* The oracles whose violation is no consequence of this one's, a bit each as in a summary. */
uint64_t consequences_unrelated(const char *expected);

/* Switch on those of them that belong to the guarantee of the scenario's sink. */
void consequences_switch_on(struct scenario *scenario, uint64_t unrelated);

#endif
