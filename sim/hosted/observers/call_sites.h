/* Which lines of the sink's own code send each request. The host names them when a thread writes to a
 * socket or begins a gRPC call. A request that a library sends from a thread of its own has none. */
#ifndef SIM_HOSTED_OBSERVERS_CALL_SITES_H
#define SIM_HOSTED_OBSERVERS_CALL_SITES_H

#include "sim/hosted/attempts/driver.h"

/* Take the host's reply `call_site`. */
void call_sites_hear(struct hosted *hosted, json_t *reply);

/* Add the lines to a request that has come from this port of the client. */
void call_sites_name(struct hosted_operator *op, uint16_t port, struct port_envelope *envelope);

/* Put the run's sites on the board, where the checklist finds those that it does not know. */
void call_sites_post(struct hosted *hosted);

#endif
