/* Creates the attempts of a hosted sink's operators, and ends them. */
#ifndef SIM_HOSTED_EXCHANGE_LIFE_CYCLE_H
#define SIM_HOSTED_EXCHANGE_LIFE_CYCLE_H

#include "sim/hosted/attempts/driver.h"

/* NULL after hosted_fail. */
struct hosted_operator *life_cycle_create(struct hosted *hosted, enum operator_role role);

/* The engine has dropped it. Unless it has closed, that is a crash. */
void life_cycle_drop(struct hosted_operator *op);

/* Before the child runs: learn of zombies, and let a crash take those who may share a client with it. */
void life_cycle_update(struct hosted *hosted);

void life_cycle_end_run(struct hosted_operator *op);

#endif
