/* Watches a hosted sink for what breaks a condition, or limits the worth of a verdict. */
#ifndef SIM_HOSTED_OBSERVERS_CONDUCT_H
#define SIM_HOSTED_OBSERVERS_CONDUCT_H

#include "sim/hosted/attempts/driver.h"

/* Count a request that breaks a condition of the verdict. */
void conduct_see_request(struct hosted_operator *op, const struct port_envelope *request);
/* Note a call that is still sending requests after hours. */
void conduct_see_wait(struct hosted_operator *op);
/* Count the restart that a failure is about to cause. `cause` names the call and the exception. */
void conduct_see_failure(struct hosted_operator *op, const char *cause);

#endif
