#include "models/wire/net/draining.h"

#include <fcntl.h>
#include <linux/sockios.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <unistd.h>

static int unsent_bytes(int socket)
{
    int bytes = 0;
    return ioctl(socket, SIOCOUTQNSD, &bytes) == 0 ? bytes : 0;
}

static bool has_failed(int socket)
{
    struct pollfd polled = {.fd = socket};
    return poll(&polled, 1, 0) > 0 && (polled.revents & POLLERR) != 0;
}

void draining_keep(struct edge *edge, int socket)
{
    struct linger linger = {0};
    socklen_t size = sizeof linger;
    if (unsent_bytes(socket) == 0 || has_failed(socket) ||
        getsockopt(socket, SOL_SOCKET, SO_LINGER, &linger, &size) != 0 || linger.l_onoff == 0) {
        return;
    }
    const int copy = fcntl(socket, F_DUPFD_CLOEXEC, 0);
    if (copy >= 0) {
        (void)shutdown(copy, SHUT_WR);
        *BUFFER_ADD(&edge->draining, int) = copy;
        edge->has_large_output = true;
    }
}

int draining_bytes(const struct edge *edge)
{
    int sum = 0;
    for (uint32_t i = 0; i < BUFFER_COUNT(&edge->draining, int); i++) {
        sum += unsent_bytes(*BUFFER_AT(&edge->draining, int, i));
    }
    return sum;
}

void draining_run(struct edge *edge)
{
    uint32_t kept = 0;
    for (uint32_t i = 0; i < BUFFER_COUNT(&edge->draining, int); i++) {
        const int socket = *BUFFER_AT(&edge->draining, int, i);
        if (unsent_bytes(socket) > 0 && !has_failed(socket)) {
            *BUFFER_AT(&edge->draining, int, kept++) = socket;
        } else {
            (void)close(socket);
        }
    }
    edge->draining.size = kept * sizeof(int);
}

void draining_close(struct edge *edge)
{
    for (uint32_t i = 0; i < BUFFER_COUNT(&edge->draining, int); i++) {
        (void)close(*BUFFER_AT(&edge->draining, int, i));
    }
    buffer_fini(&edge->draining);
}
