/* Decides which addresses and names are local. It sends nothing, so that a test can ask it about any
 * address. */
#ifndef SIM_GUEST_SHIM_REACH_H
#define SIM_GUEST_SHIM_REACH_H

#include <netinet/in.h>
#include <stdbool.h>
#include <stdint.h>
#include <sys/socket.h>

enum reach {
    REACH_ALLOWED = 0,
    REACH_OUTSIDE,  /* neither loopback nor a Unix socket */
    REACH_RESOLVER, /* even one on loopback would forward the query */
    REACH_UNROUTED, /* Google's port, which the host should have replaced with an operator's */
};

struct reach_decision {
    enum reach reach;
    char host[INET6_ADDRSTRLEN];
};

struct reach_decision
reach_of_address(bool routes_google_port, const struct sockaddr *given, socklen_t size);

/* Say whether a name stands for loopback. No other name is looked up. */
bool reach_is_own_name(const char *name, bool serves_google_names);

#endif
