#include "sinks/hosts/shim/remote_hosts.h"

#include "sinks/hosts/shim/calls.h"
#include "sinks/hosts/shim/google_hosts.h"
#include "sinks/hosts/shim/metadata_hosts.h"
#include "sinks/hosts/shim/reach.h"
#include "sinks/hosts/shim/scheduler.h"

#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum {
    HOSTS_MAX = 64,
    KAFKA_PORT = 9092,
    KAFKA_PORT_LAST = 9099,
    HTTP_PORT = 80,
    METADATA_PORT = 1 /* where sinkproof's variables point the metadata server */
};

static struct {
    char name[256];
    char address[INET_ADDRSTRLEN];
} hosts[HOSTS_MAX];

/* NULL unless this is a worker. */
static const char *record_path(void)
{
    return scheduler_is_active() ? getenv(SHIM_UNREACHED_VARIABLE) : NULL;
}

const char *remote_hosts_resolve(const char *name)
{
    if (record_path() == NULL || name[0] == '\0' || strlen(name) >= sizeof hosts[0].name) {
        return NULL;
    }
    for (int i = 0; i < HOSTS_MAX; i++) {
        if (hosts[i].name[0] == '\0') {
            memcpy(hosts[i].name, name, strlen(name));
            (void)snprintf(hosts[i].address, sizeof hosts[i].address, "127.77.0.%d", i + 1);
        }
        if (strcmp(hosts[i].name, name) == 0) {
            return hosts[i].address;
        }
    }
    return NULL;
}

static const char *name_at(const char *address)
{
    const char *colon = strrchr(address, ':'); /* of an IPv4 address that is mapped to IPv6 */
    for (int i = 0; i < HOSTS_MAX && hosts[i].name[0] != '\0'; i++) {
        if (strcmp(hosts[i].address, colon != NULL ? colon + 1 : address) == 0) {
            return hosts[i].name;
        }
    }
    return NULL;
}

/* Returns the port, or 0 if this is no worker or no Internet address. */
static uint16_t
read_address(const struct sockaddr *address, socklen_t size, union remote_address *copy)
{
    memset(copy, 0, sizeof *copy);
    if (address != NULL && record_path() != NULL) {
        memcpy(copy, address, size < sizeof *copy ? size : sizeof *copy);
    }
    const sa_family_t family = copy->any.sa_family;
    return family == AF_INET || family == AF_INET6 ? ntohs(copy->ipv4.sin_port) : 0;
}

static void record(const char *host, uint16_t port)
{
    const int file = REAL(open)(record_path(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
    if (file >= 0) {
        dprintf(file, "%s:%u\n", host, port);
        REAL(close)(file);
    }
}

static const struct sockaddr *on_loopback(union remote_address *own, uint16_t port)
{
    own->ipv4.sin_port = htons(port);
    if (own->any.sa_family == AF_INET) {
        own->ipv4.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    } else {
        inet_pton(AF_INET6, "::ffff:127.0.0.1", &own->ipv6.sin6_addr);
    }
    return &own->any;
}

/* PostgreSQL, MySQL, MongoDB, Redis and Elasticsearch. */
static bool is_database(uint16_t port)
{
    return port == 5432 || port == 3306 || port == 27017 || port == 6379 || port == 9200;
}

const struct sockaddr *
remote_hosts_route(const struct sockaddr *address, socklen_t size, union remote_address *broker)
{
    const uint16_t port = read_address(address, size, broker);
    if (port == 0) {
        return address;
    }
    if (is_database(port) || (port % 10000 >= KAFKA_PORT && port % 10000 <= KAFKA_PORT_LAST)) {
        return on_loopback(broker, is_database(port) ? port : KAFKA_PORT);
    }
    const struct reach_decision decision = reach_of_address((struct reach_rules){0}, address, size);
    const char *name = name_at(decision.host);
    /* The stand-in does not listen at port 80, which the worker may need. */
    if (port == HTTP_PORT && name != NULL && hosts_contain(METADATA_HOSTS, name, strlen(name))) {
        return on_loopback(broker, METADATA_PORT);
    }
    if (name != NULL || decision.reach == REACH_OUTSIDE) {
        record(name != NULL ? name : decision.host, port);
    }
    errno = ENETUNREACH;
    return name != NULL ? NULL : address;
}

/* On loopback, the refusal has arrived by the time that `connect` says "in progress". */
void remote_hosts_note_failure(int fd, const struct sockaddr *address, socklen_t size)
{
    const int error = errno;
    union remote_address copy;
    const uint16_t port = read_address(address, size, &copy);
    if (port > METADATA_PORT &&
        (error == ECONNREFUSED ||
         (error == EINPROGRESS && REAL(poll)(&(struct pollfd){.fd = fd}, 1, 0) > 0))) {
        record("localhost", port);
    }
    errno = error;
}
