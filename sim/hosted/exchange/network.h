/* Failures that are not those of one request: a connection cannot be made, a connection has died without
 * a sign, or an access token cannot be had. */
#ifndef SIM_HOSTED_EXCHANGE_NETWORK_H
#define SIM_HOSTED_EXCHANGE_NETWORK_H

#include "sim/hosted/attempts/driver.h"

/* Call when the operator's endpoint and calls have been set up. */
void network_open(struct hosted_operator *op);

/* Let the connection that is being made to an endpoint meet a failure. Returns the answer for the shim. */
enum shim_dial_outcome network_apply(struct endpoint *endpoint,
                                     const struct failure *failure_or_null);

/* Call before each event of the engine. */
void network_update(struct hosted *hosted);

/* Note what a long silence has cost, and stop failing connections. */
void network_end_run(struct hosted *hosted);

#endif
