/* An address of any family that a program has passed to a socket call. */
#ifndef SIM_GUEST_SHIM_SOCKET_ADDRESS_H
#define SIM_GUEST_SHIM_SOCKET_ADDRESS_H

#include <netinet/in.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>

/* The last member ends a path that fills sun_path with a NUL. */
union socket_address {
    struct sockaddr any;
    struct sockaddr_in ipv4;
    struct sockaddr_in6 ipv6;
    struct sockaddr_un local;
    struct sockaddr_storage room;
};

static inline union socket_address socket_address_copy(const struct sockaddr *given, socklen_t size)
{
    union socket_address copy;
    memset(&copy, 0, sizeof copy);
    memcpy(&copy, given, size < sizeof copy.local ? size : sizeof copy.local);
    return copy;
}

#endif
