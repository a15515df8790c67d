/* The side of the host protocol that concerns OperatorCoordinators. They outlive the attempts of the
 * slots, so they have an endpoint of their own. Its calls count as those of the first slot. */
#ifndef SIM_HOSTED_EXCHANGE_JOB_MANAGER_H
#define SIM_HOSTED_EXCHANGE_JOB_MANAGER_H

#include "sim/hosted/attempts/driver.h"

/* Add what a slot must know of the job's life to the command that opens it. */
void job_manager_extend_open(const struct hosted_operator *op, json_t *command);

/* The answers to the replies `coordinates` and `event`. */
int job_manager_open_endpoint(struct hosted *hosted);
bool job_manager_loses_event(const struct hosted_operator *op);

/* Whether the job restarts with coordinators, after a failure that cannot have ended their process. */
bool job_manager_must_survive(const struct hosted_operator *op);

/* Have the host close the coordinators, if it has any. Their requests are refused from now on. */
void job_manager_end(struct hosted *hosted);

#endif
