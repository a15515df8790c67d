#include "sim/guest/shim/reach.h"

#include "sim/guest/shim/google_hosts.h"
#include "sim/guest/shim/socket_address.h"

#include <arpa/inet.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <unistd.h>

enum {
    DNS_PORT = 53
};

/* Linux delivers the unspecified address to the local host. */
static bool is_local_ipv4(const uint8_t bytes[4])
{
    return bytes[0] == IN_LOOPBACKNET || (bytes[0] | bytes[1] | bytes[2] | bytes[3]) == 0;
}

static bool is_local_ipv6(const struct in6_addr *address)
{
    return IN6_IS_ADDR_LOOPBACK(address) || IN6_IS_ADDR_UNSPECIFIED(address) ||
           (IN6_IS_ADDR_V4MAPPED(address) && is_local_ipv4(address->s6_addr + 12));
}

struct reach_decision
reach_of_address(bool routes_google_port, const struct sockaddr *given, socklen_t size)
{
    const union socket_address address = socket_address_copy(given, size);
    const sa_family_t family = address.any.sa_family;
    struct reach_decision decision = {.host = "another address family"};
    bool is_local = family == AF_UNIX || family == AF_NETLINK;
    uint16_t port = 0;
    /* AF_UNSPEC disconnects, but UDP also reads it as IPv4. */
    if (family == AF_INET || family == AF_UNSPEC) {
        is_local = is_local_ipv4((const uint8_t *)&address.ipv4.sin_addr);
        port = ntohs(address.ipv4.sin_port);
        inet_ntop(AF_INET, &address.ipv4.sin_addr, decision.host, sizeof decision.host);
    } else if (family == AF_INET6) {
        is_local = is_local_ipv6(&address.ipv6.sin6_addr);
        port = ntohs(address.ipv6.sin6_port);
        inet_ntop(AF_INET6, &address.ipv6.sin6_addr, decision.host, sizeof decision.host);
    }
    if (port == DNS_PORT) {
        decision.reach = REACH_RESOLVER;
    } else if (!is_local) {
        decision.reach = REACH_OUTSIDE;
    } else if (port == GOOGLE_PORT && routes_google_port) {
        decision.reach = REACH_UNROUTED;
    }
    return decision;
}

bool reach_is_own_name(const char *name, bool serves_google_names)
{
    char own[HOST_NAME_MAX + 1] = "";
    const char *declared = getenv(SHIM_HOSTS_VARIABLE);
    return strcasecmp(name, "localhost") == 0 ||
           (declared != NULL && hosts_contain(declared, name, strlen(name))) ||
           (serves_google_names && google_hosts_contain(name, strlen(name))) ||
           (gethostname(own, sizeof own - 1) == 0 && strcasecmp(name, own) == 0);
}
