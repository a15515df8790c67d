/* An exception from close fails a job that has finished, and Flink runs it again. A sink may throw
 * there for a request that is open or has failed; without one it breaks its contract. */
#ifndef SIM_HOSTED_OBSERVERS_CLOSING_H
#define SIM_HOSTED_OBSERVERS_CLOSING_H

#include "sim/hosted/attempts/driver.h"

void closing_see_call(struct hosted_operator *op, enum operator_call call);
void closing_see_response(struct hosted_operator *op, const struct port_answer *response);

/* Whether its close has a cause to throw. */
bool closing_may_throw(const struct hosted_operator *op);

/* Its close has thrown, and that restarts the job. */
void closing_see_exception(struct hosted_operator *op);

#endif
