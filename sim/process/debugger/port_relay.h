/* The route from an IDE to a program. sinkproof listens on the machine's loopback, and copies each connection
 * to one port in the program's own network. The program cannot open a connection through it. */
#ifndef SIM_PROCESS_DEBUGGER_PORT_RELAY_H
#define SIM_PROCESS_DEBUGGER_PORT_RELAY_H

#include <stdint.h>

/* Call before this process leaves the machine's network. Returns a socket, or -1 with errno set. */
int port_relay_listen(uint16_t port);

/* One that is free in the program's network. It is an ephemeral one, so it is never taken for the port on which
 * a worker expects pushed messages. */
uint16_t port_relay_choose_port(void);

/* Relay in a child process, which ends with this one. A connection waits until the program listens. */
void port_relay_start(int listener, uint16_t inner_port);

#endif
