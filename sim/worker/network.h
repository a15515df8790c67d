/* The failures of a worker that are not those of one request: a connection cannot be made, a connection has
 * died without a sign, or an access token cannot be had. Each needs virtual time. */
#ifndef SIM_WORKER_NETWORK_H
#define SIM_WORKER_NETWORK_H

struct instance;

/* Call before its process runs. */
void worker_network_update(struct instance *instance);

#endif
