#include "sim/guest/shim/sockets.h"

#include "sim/guest/shim/calls.h"
#include "sim/guest/shim/clocks.h"
#include "sim/guest/shim/dialing.h"
#include "sim/guest/shim/isolation.h"
#include "sim/guest/shim/opened.h"
#include "sim/guest/shim/polling.h"
#include "sim/guest/shim/remote_hosts.h"
#include "sim/guest/shim/scheduler.h"
#include "sim/guest/shim/signals.h"

#include <errno.h>
#include <fcntl.h>
#include <netinet/tcp.h>

enum {
    NOTED_FDS_MAX = 4096
};

static bool is_socket[NOTED_FDS_MAX];

void sockets_note(int fd)
{
    if (fd >= 0 && fd < NOTED_FDS_MAX) {
        is_socket[fd] = true;
    }
}

void sockets_forget(int fd)
{
    if (sockets_is_noted(fd)) {
        is_socket[fd] = false;
    }
}

bool sockets_is_noted(int fd)
{
    return fd >= 0 && fd < NOTED_FDS_MAX && is_socket[fd];
}

/* False, with EAGAIN, if the socket's own timeout passes first, or with EINTR. */
static bool await_socket(int fd, short events)
{
    struct timeval timeout = {0};
    getsockopt(fd,
               SOL_SOCKET,
               events == POLLIN ? SO_RCVTIMEO : SO_SNDTIMEO,
               &timeout,
               &(socklen_t){sizeof timeout});
    const struct timespec span = {.tv_sec = timeout.tv_sec, .tv_nsec = timeout.tv_usec * 1000};
    const bool is_ready =
        polling_await(fd, events, clocks_deadline_after(timerisset(&timeout) ? &span : NULL));
    errno = EAGAIN;
    return is_ready && !signals_interrupt(RESTART_IF_ASKED);
}

static bool may_block(int fd, int flags)
{
    return (flags & (MSG_DONTWAIT | MSG_ERRQUEUE)) == 0 && polling_is_blocking(fd);
}

static ssize_t transfer_once(int fd, short direction, struct msghdr *message, int flags)
{
    ssize_t size = 0;
    do {
        size = direction == POLLIN ? REAL(recvmsg)(fd, message, flags | MSG_DONTWAIT)
                                   : REAL(sendmsg)(fd, message, flags | MSG_DONTWAIT);
    } while (size < 0 && errno == EAGAIN && may_block(fd, flags) && await_socket(fd, direction));
    return size;
}

/* Goes on after a partial transfer, as the kernel does on a blocking socket. */
static ssize_t transfer_all(int fd, short direction, struct msghdr *message, int flags)
{
    ssize_t total = transfer_once(fd, direction, message, flags);
    size_t end = 0;
    for (size_t i = 0; total > 0 && i < message->msg_iovlen; i++) {
        const struct iovec part = message->msg_iov[i];
        end += part.iov_len;
        while ((size_t)total < end) {
            const size_t missing = end - (size_t)total;
            struct iovec rest = {(char *)part.iov_base + part.iov_len - missing, missing};
            struct msghdr more = {.msg_iov = &rest, .msg_iovlen = 1};
            const ssize_t size =
                may_block(fd, flags) ? transfer_once(fd, direction, &more, flags) : 0;
            if (size <= 0) {
                return total;
            }
            total += size;
        }
    }
    return total;
}

ssize_t shim_recvmsg(int fd, struct msghdr *message, int flags)
{
    if (self == NULL) {
        return REAL(recvmsg)(fd, message, flags);
    }
    return (flags & (MSG_WAITALL | MSG_PEEK)) == MSG_WAITALL
               ? transfer_all(fd, POLLIN, message, flags)
               : transfer_once(fd, POLLIN, message, flags);
}

ssize_t shim_recvfrom(int fd,
                      void *data,
                      size_t capacity,
                      int flags,
                      struct sockaddr *address,
                      socklen_t *address_size)
{
    const bool wants_address = address != NULL && address_size != NULL;
    struct msghdr message = {.msg_name = address,
                             .msg_namelen = wants_address ? *address_size : 0,
                             .msg_iov = &(struct iovec){data, capacity},
                             .msg_iovlen = 1};
    const ssize_t size = shim_recvmsg(fd, &message, flags);
    if (size >= 0 && wants_address) {
        *address_size = message.msg_namelen;
    }
    return size;
}

ssize_t shim___recvfrom_chk(int fd,
                            void *data,
                            size_t capacity,
                            size_t data_size,
                            int flags,
                            struct sockaddr *address,
                            socklen_t *address_size)
{
    return capacity <= data_size
               ? shim_recvfrom(fd, data, capacity, flags, address, address_size)
               : REAL(__recvfrom_chk)(fd, data, capacity, data_size, flags, address, address_size);
}

ssize_t shim_recv(int fd, void *data, size_t capacity, int flags)
{
    return shim_recvfrom(fd, data, capacity, flags, NULL, NULL);
}

ssize_t shim___recv_chk(int fd, void *data, size_t capacity, size_t data_size, int flags)
{
    return shim___recvfrom_chk(fd, data, capacity, data_size, flags, NULL, NULL);
}

static ssize_t size_of(const struct msghdr *message)
{
    size_t size = 0;
    for (size_t i = 0; i < message->msg_iovlen; i++) {
        size += message->msg_iov[i].iov_len;
    }
    return (ssize_t)size;
}

ssize_t shim_sendmsg(int fd, const struct msghdr *message, int flags)
{
    if (!isolation_allows(message->msg_name, message->msg_namelen)) {
        return -1;
    }
    struct msghdr copy = *message;
    union socket_address real;
    if (copy.msg_name != NULL) {
        copy.msg_name = without_const(isolation_route(fd, copy.msg_name, &copy.msg_namelen, &real));
        if (copy.msg_name == NULL) {
            return -1;
        }
        if (copy.msg_name == &real && real.ipv4.sin_port == 0) {
            return size_of(message);
        }
    }
    const ssize_t size =
        self != NULL ? transfer_all(fd, POLLOUT, &copy, flags) : REAL(sendmsg)(fd, &copy, flags);
    if (copy.msg_name != NULL) {
        opened_note(fd); /* the kernel may have bound it just now, and a reply must reach it */
    }
    return size;
}

ssize_t shim_sendto(int fd,
                    const void *data,
                    size_t size,
                    int flags,
                    const struct sockaddr *address,
                    socklen_t address_size)
{
    const struct msghdr message = {.msg_name = without_const(address),
                                   .msg_namelen = address_size,
                                   .msg_iov = &(struct iovec){without_const(data), size},
                                   .msg_iovlen = 1};
    return shim_sendmsg(fd, &message, flags);
}

ssize_t shim_send(int fd, const void *data, size_t size, int flags)
{
    return shim_sendto(fd, data, size, flags, NULL, 0);
}

int shim_sendmmsg(int fd, struct mmsghdr *messages, unsigned count, int flags)
{
    if (isolation_is_on() && count > 0) { /* the caller must expect that only some are sent */
        const ssize_t size = shim_sendmsg(fd, &messages->msg_hdr, flags);
        messages->msg_len = (unsigned)size;
        return size < 0 ? -1 : 1;
    }
    return REAL(sendmmsg)(fd, messages, count, flags);
}

/* Nagle's algorithm, and the pacing of other congestion controls, hold bytes back in real time. */
static void adopt(int fd)
{
    static const char control[] = "reno";
    sockets_note(fd);
    if (setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int)) == 0) {
        setsockopt(fd, IPPROTO_TCP, TCP_CONGESTION, control, sizeof control - 1);
    }
}

static int connect_blocking(int fd, const struct sockaddr *address, socklen_t size)
{
    const int flags = fcntl(fd, F_GETFL);
    fcntl(fd, F_SETFL, flags | O_NONBLOCK);
    int error = REAL(connect)(fd, address, size) == 0 ? 0 : errno;
    while (error == EAGAIN) { /* a full backlog of a Unix socket, for which poll cannot wait */
        scheduler_sleep(clocks_deadline_after_ms(1));
        error = REAL(connect)(fd, address, size) == 0 ? 0 : errno;
    }
    fcntl(fd, F_SETFL, flags);
    if (error == EINPROGRESS && (polling_is_ready(fd, POLLOUT) || await_socket(fd, POLLOUT))) {
        getsockopt(fd, SOL_SOCKET, SO_ERROR, &error, &(socklen_t){sizeof error});
    }
    errno = error;
    return error == 0 ? 0 : -1;
}

static int connect_if_allowed(int fd, const struct sockaddr *address, socklen_t size)
{
    if (!isolation_allows(address, size)) {
        return -1;
    }
    if (self != NULL) {
        adopt(fd);
        if (!dialing_begin(fd, address, size)) {
            return -1;
        }
    }
    union socket_address mapped;
    socklen_t real_size = size;
    const struct sockaddr *real = isolation_route(fd, address, &real_size, &mapped);
    const int result = real == NULL ? -1
                       : self != NULL && polling_is_blocking(fd)
                           ? connect_blocking(fd, real, real_size)
                           : REAL(connect)(fd, real, real_size);
    if (result != 0) {
        remote_hosts_note_failure(fd, address, size);
    } else {
        opened_note(fd);
    }
    return result;
}

int shim_connect(int fd, const struct sockaddr *address, socklen_t size)
{
    union socket_address broker;
    if (remote_hosts_route_socket(fd, address, size, &broker)) {
        return connect_if_allowed(fd, &broker.any, sizeof broker.ipv4);
    }
    const struct sockaddr *target = remote_hosts_route(fd, address, size, &broker);
    if (target == NULL) {
        return -1;
    }
    return connect_if_allowed(
        fd, target, target == &broker.any && size > sizeof broker ? sizeof broker : size);
}

int shim_accept4(int fd, struct sockaddr *address, socklen_t *size, int flags)
{
    while (self != NULL && !polling_is_ready(fd, POLLIN) && polling_is_blocking(fd)) {
        if (!await_socket(fd, POLLIN)) {
            return -1;
        }
    }
    const int accepted = REAL(accept4)(fd, address, size, flags);
    if (self != NULL && accepted >= 0) {
        adopt(accepted);
    }
    return accepted;
}

int shim_accept(int fd, struct sockaddr *address, socklen_t *size)
{
    return shim_accept4(fd, address, size, 0);
}
