/* What a run has shown about who uses whose endpoint. */
#ifndef SIM_HOSTED_ATTEMPTS_CLIENTS_H
#define SIM_HOSTED_ATTEMPTS_CLIENTS_H

#include "sim/hosted/attempts/driver.h"
#include "sim/hosted/attempts/ownership.h"

/* The origin of a request that arrives at this operator's endpoint now. */
struct request_origin clients_origin(const struct hosted_operator *owner);

/* Record a request that is served, and return the live attempt under whose name the journal has it.
 * A shared client may send the rows of several, so with one this is only the likeliest. */
struct hosted_operator *clients_see_request(struct hosted_operator *owner);

/* Whether an attempt without a client of its own was seen to use another's. */
bool clients_are_shared(const struct hosted *hosted);

#endif
