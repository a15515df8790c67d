#include "sim/guest/shim/dialing.h"

#include "sim/guest/shim/calls.h"
#include "sim/guest/shim/family.h"
#include "sim/guest/shim/polling.h"
#include "sim/guest/shim/scheduler.h"
#include "sim/guest/shim/socket_address.h"

#include <errno.h>
#include <netinet/in.h>
#include <string.h>
#include <sys/stat.h>

/* With the default of six retries; see tcp_syn_retries in tcp(7). */
#define CONNECT_TIME_MAX (127 * SECOND)

enum {
    UNANSWERED_MAX = 256,
    TTL_MAX = 255
};

/* The inode tells whether the descriptor is still that socket. */
static struct {
    struct unanswered {
        int fd;
        ino_t inode;
        int64_t deadline;
    } items[UNANSWERED_MAX];
    size_t count;
} waiting;

static ino_t inode_of(int fd)
{
    struct stat status;
    return fstat(fd, &status) == 0 && S_ISSOCK(status.st_mode) ? status.st_ino : 0;
}

int64_t dialing_next_deadline(void)
{
    return waiting.count == 0 ? SHIM_NEVER : waiting.items[0].deadline;
}

/* The client then reads ECONNRESET where the kernel would give ETIMEDOUT. */
void dialing_give_up_next(void)
{
    if (inode_of(waiting.items[0].fd) == waiting.items[0].inode) {
        shutdown(waiting.items[0].fd, SHUT_RDWR);
    }
    memmove(waiting.items, waiting.items + 1, --waiting.count * sizeof *waiting.items);
}

void dialing_reset(void)
{
    waiting.count = 0;
}

/* No packet on loopback has so high a TTL, so the socket discards the answer to its SYN. */
static bool leave_unanswered(int fd)
{
    const struct unanswered item = {fd, inode_of(fd), scheduler_now() + CONNECT_TIME_MAX};
    scheduler_lock();
    const bool is_left = waiting.count < UNANSWERED_MAX &&
                         setsockopt(fd, IPPROTO_IP, IP_MINTTL, &(int){TTL_MAX}, sizeof(int)) == 0;
    if (is_left) {
        waiting.items[waiting.count++] = item;
    }
    scheduler_unlock();
    errno = ETIMEDOUT;
    return is_left;
}

static void time_out_blocking(int fd)
{
    struct timeval timeout = {0};
    getsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &timeout, &(socklen_t){sizeof timeout});
    const bool has_own = timerisset(&timeout) && timeout.tv_sec < CONNECT_TIME_MAX / SECOND;
    scheduler_sleep(scheduler_now() + (has_own ? timeout.tv_sec * SECOND + timeout.tv_usec * 1000
                                               : CONNECT_TIME_MAX));
    errno = ETIMEDOUT;
}

/* The parent listens only on IPv4. Libraries also connect datagram sockets, to sort addresses. */
static uint16_t tcp_port_of(int fd, const struct sockaddr *given, socklen_t size)
{
    const union socket_address address = socket_address_copy(given, size);
    int type = 0;
    getsockopt(fd, SOL_SOCKET, SO_TYPE, &type, &(socklen_t){sizeof type});
    if (type == SOCK_STREAM && address.any.sa_family == AF_INET) {
        return ntohs(address.ipv4.sin_port);
    }
    const bool is_mapped =
        address.any.sa_family == AF_INET6 && IN6_IS_ADDR_V4MAPPED(&address.ipv6.sin6_addr);
    return type == SOCK_STREAM && is_mapped ? ntohs(address.ipv6.sin6_port) : 0;
}

static enum shim_dial_outcome ask(int parent, uint16_t port)
{
    struct shim_dial dial = {.port = port};
    family_ask(parent, &dial, sizeof dial);
    return (enum shim_dial_outcome)dial.outcome;
}

bool dialing_begin(int fd, const struct sockaddr *address, socklen_t size)
{
    const int parent = self->role == ROLE_APPLICATION ? scheduler_parent_to_ask() : -1;
    const uint16_t port = parent < 0 || address == NULL ? 0 : tcp_port_of(fd, address, size);
    const enum shim_dial_outcome outcome = port == 0 ? SHIM_DIAL_CONNECTS : ask(parent, port);
    if (outcome == SHIM_DIAL_REFUSED) {
        errno = ECONNREFUSED;
        return false;
    }
    if (outcome == SHIM_DIAL_UNANSWERED && polling_is_blocking(fd)) {
        time_out_blocking(fd);
        return false;
    }
    return outcome == SHIM_DIAL_CONNECTS || leave_unanswered(fd);
}
