/* Whether a job failed to finish because sinkproof refused a call: one that no model has, or one on
 * the endpoint of a closed operator. Many clients make such calls and carry on, so a refusal alone
 * excuses no restart loop. */
#ifndef SIM_HOSTED_OBSERVERS_REFUSALS_H
#define SIM_HOSTED_OBSERVERS_REFUSALS_H

#include "sim/hosted/attempts/driver.h"

void refusals_see_unserved(struct hosted_operator *op, const char *call);
void refusals_see_closed_endpoint(struct hosted *hosted);
void refusals_see_response(struct hosted_operator *op, const struct port_answer *response);
void refusals_see_return(struct hosted_operator *op, enum operator_call call);
void refusals_see_restart(struct hosted_operator *op); /* that its failure causes */

/* At the end of a run that did not finish: the refusal that may be the cause, in words, or NULL. */
const char *refusals_excuse(struct hosted *hosted, bool is_stuck, bool used_earlier_endpoint);

#endif
