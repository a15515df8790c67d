/* Turns what arrives at an operator's endpoint into effects, or refuses it. */
#ifndef SIM_HOSTED_EXCHANGE_REQUESTS_H
#define SIM_HOSTED_EXCHANGE_REQUESTS_H

#include "sim/hosted/attempts/driver.h"

/* Prepare the calls of a new operator, and open its endpoint unless an earlier run has. False if no
 * port is to be had. */
bool requests_open(struct hosted_operator *op);

/* Pass on a response of the link, if the client still waits for it. */
void requests_answer(struct hosted_operator *op, const struct port_answer *answer);

/* Refuse the open calls that no model has, and all those of an attempt that is not live. Returns
 * their number. */
uint32_t requests_refuse(struct hosted_operator *op);

/* The child's time before which the operator gets no response; see instant_calls.h. */
int64_t requests_paused_until(const struct hosted_operator *op);

#endif
