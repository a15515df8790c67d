/* The hosts in a worker's own configuration. Only the port shows which of them is a Kafka broker, and
 * Java looks a name up without its port. So each name gets a loopback address that stands for it, and
 * `connect` decides: a broker, a database, the metadata server or an API is sinkproof. Anything else is
 * refused and recorded. */
#ifndef SIM_GUEST_SHIM_REMOTE_HOSTS_H
#define SIM_GUEST_SHIM_REMOTE_HOSTS_H

#include "sim/guest/shim/socket_address.h"

#include <stdbool.h>

/* The IPv4 address for a name, as text. NULL if this is no worker, or if it has used too many names. */
const char *remote_hosts_resolve(const char *name);

/* Return the address to connect to: the given one, `broker`, or NULL with errno set. */
const struct sockaddr *remote_hosts_route(int fd,
                                          const struct sockaddr *address,
                                          socklen_t size,
                                          union socket_address *broker);

/* If the address is a database's usual Unix socket, make `fd` a TCP socket and set `relay` to that
 * database's port. Otherwise return false. */
bool remote_hosts_route_socket(int fd,
                               const struct sockaddr *address,
                               socklen_t size,
                               union socket_address *relay);

/* After `connect` has returned -1, record the target if nothing listens there. Preserves errno. */
void remote_hosts_note_failure(int fd, const struct sockaddr *address, socklen_t size);

#endif
