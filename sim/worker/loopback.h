/* TCP sockets on 127.0.0.1 of the current network. They never block, and hold no bytes back in real time.
 * Each function that makes one returns -1 if it cannot. */
#ifndef SIM_WORKER_LOOPBACK_H
#define SIM_WORKER_LOOPBACK_H

#include <stdint.h>

int loopback_listen(uint16_t port);
int loopback_accept(int listener);
int loopback_connect(uint16_t port);

/* Call after a read, so that the sender does not wait for a delayed ACK. */
void loopback_acknowledge(int socket);

#endif
