/* read and write, on descriptors of any kind. */
#include "sim/guest/shim/calls.h"
#include "sim/guest/shim/polling.h"
#include "sim/guest/shim/randomness.h"
#include "sim/guest/shim/scheduler.h"
#include "sim/guest/shim/signals.h"
#include "sim/guest/shim/sockets.h"

#include <errno.h>
#include <limits.h>
#include <sys/stat.h>

/* Returns false if a signal interrupts a read. */
static bool await_if_blocking(int fd, short events)
{
    while (!polling_is_ready(fd, events) && polling_is_blocking(fd)) {
        polling_await(fd, events, SHIM_NEVER);
        if (events == POLLIN && signals_interrupt(RESTART_IF_ASKED)) {
            return false;
        }
    }
    return true;
}

static size_t total_size(const struct iovec *parts, int count)
{
    size_t size = 0;
    for (int i = 0; i < count; i++) {
        size += parts[i].iov_len;
    }
    return size;
}

static struct msghdr message_of(const struct iovec *parts, int count)
{
    return (struct msghdr){.msg_iov = without_const(parts), .msg_iovlen = (size_t)count};
}

static bool was_socket(int fd, ssize_t result)
{
    if (result < 0 && errno == ENOTSOCK) {
        sockets_forget(fd);
        return false;
    }
    return true;
}

ssize_t shim_readv(int fd, const struct iovec *parts, int count)
{
    if (self == NULL || total_size(parts, count) == 0) {
        return REAL(readv)(fd, parts, count);
    }
    if (sockets_is_noted(fd)) {
        struct msghdr message = message_of(parts, count);
        const ssize_t size = shim_recvmsg(fd, &message, 0);
        if (was_socket(fd, size)) {
            return size;
        }
    }
    if (randomness_is_device(fd)) {
        for (int i = 0; i < count; i++) {
            shim_getrandom(parts[i].iov_base, parts[i].iov_len, 0);
        }
        return (ssize_t)total_size(parts, count);
    }
    if (!await_if_blocking(fd, POLLIN)) {
        return -1;
    }
    return count == 1 ? REAL(read)(fd, parts->iov_base, parts->iov_len)
                      : REAL(readv)(fd, parts, count);
}

ssize_t shim_read(int fd, void *data, size_t capacity)
{
    return self != NULL ? shim_readv(fd, &(struct iovec){data, capacity}, 1)
                        : REAL(read)(fd, data, capacity);
}

ssize_t shim___read_chk(int fd, void *data, size_t capacity, size_t data_size)
{
    return capacity <= data_size ? shim_read(fd, data, capacity)
                                 : REAL(__read_chk)(fd, data, capacity, data_size);
}

int shim_eventfd_read(int fd, eventfd_t *value)
{
    return shim_read(fd, value, sizeof *value) == sizeof *value ? 0 : -1;
}

/* A pipe that polls as writable has room for PIPE_BUF bytes, and perhaps no more. */
static ssize_t write_to_pipe(int fd, const struct iovec *parts, int count)
{
    ssize_t total = 0;
    for (int i = 0; i < count; i++) {
        for (size_t done = 0; done < parts[i].iov_len;) {
            const size_t rest = parts[i].iov_len - done;
            await_if_blocking(fd, POLLOUT);
            const ssize_t size = REAL(write)(
                fd, (char *)parts[i].iov_base + done, rest < PIPE_BUF ? rest : PIPE_BUF);
            if (size < 0) {
                return total > 0 ? total : -1;
            }
            done += (size_t)size;
            total += size;
        }
    }
    return total;
}

ssize_t shim_writev(int fd, const struct iovec *parts, int count)
{
    if (self == NULL) {
        return REAL(writev)(fd, parts, count);
    }
    const struct msghdr message = message_of(parts, count);
    if (sockets_is_noted(fd)) {
        const ssize_t size = shim_sendmsg(fd, &message, 0);
        if (was_socket(fd, size)) {
            return size;
        }
    }
    struct stat status = {0};
    if (total_size(parts, count) > PIPE_BUF && fstat(fd, &status) != 0) {
        return -1;
    }
    if (S_ISSOCK(status.st_mode)) {
        return shim_sendmsg(fd, &message, 0);
    }
    if (S_ISFIFO(status.st_mode) && polling_is_blocking(fd)) {
        return write_to_pipe(fd, parts, count);
    }
    await_if_blocking(fd, POLLOUT);
    return count == 1 ? REAL(write)(fd, parts->iov_base, parts->iov_len)
                      : REAL(writev)(fd, parts, count);
}

ssize_t shim_write(int fd, const void *data, size_t size)
{
    return self != NULL ? shim_writev(fd, &(struct iovec){without_const(data), size}, 1)
                        : REAL(write)(fd, data, size);
}
