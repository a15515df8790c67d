/* Each call polls without a timeout, and waits in the scheduler if nothing is ready. The signal
 * masks of ppoll and its like are ignored. */
#include "sim/guest/shim/polling.h"

#include "sim/guest/shim/calls.h"
#include "sim/guest/shim/clocks.h"
#include "sim/guest/shim/interpreter.h"
#include "sim/guest/shim/scheduler.h"
#include "sim/guest/shim/signals.h"

#include <errno.h>
#include <fcntl.h>

static bool await_any(struct pollfd *fds, nfds_t count, int64_t deadline)
{
    if (deadline <= scheduler_now()) {
        scheduler_spin(SPIN_POLL);
        return false;
    }
    scheduler_lock();
    return scheduler_wait((struct wait){.fds = fds, .fd_count = count, .deadline = deadline});
}

bool polling_await(int fd, short events, int64_t deadline)
{
    return await_any(&(struct pollfd){.fd = fd, .events = events}, 1, deadline);
}

bool polling_is_ready(int fd, short events)
{
    return fd < 0 || REAL(poll)(&(struct pollfd){.fd = fd, .events = events}, 1, 0) > 0;
}

bool polling_is_blocking(int fd)
{
    const int saved_errno = errno;
    const int flags = fcntl(fd, F_GETFL);
    errno = saved_errno;
    return flags >= 0 && (flags & O_NONBLOCK) == 0;
}

static int poll_until(struct pollfd *fds, nfds_t count, int64_t deadline)
{
    int ready = REAL(poll)(fds, count, 0);
    while (ready == 0 && await_any(fds, count, deadline)) {
        ready = signals_interrupt(RESTART_NEVER) ? -1 : REAL(poll)(fds, count, 0);
    }
    return ready;
}

int shim_poll(struct pollfd *fds, nfds_t count, int timeout_ms)
{
    return self != NULL ? poll_until(fds, count, clocks_deadline_after_ms(timeout_ms))
                        : REAL(poll)(fds, count, timeout_ms);
}

int shim___poll_chk(struct pollfd *fds, nfds_t count, int timeout_ms, size_t size)
{
    return size / sizeof *fds >= count ? shim_poll(fds, count, timeout_ms)
                                       : REAL(__poll_chk)(fds, count, timeout_ms, size);
}

int shim_ppoll(struct pollfd *fds,
               nfds_t count,
               const struct timespec *timeout,
               const sigset_t *mask)
{
    return self != NULL ? poll_until(fds, count, clocks_deadline_after(timeout))
                        : REAL(ppoll)(fds, count, timeout, mask);
}

int shim___ppoll_chk(struct pollfd *fds,
                     nfds_t count,
                     const struct timespec *timeout,
                     const sigset_t *mask,
                     size_t size)
{
    return size / sizeof *fds >= count ? shim_ppoll(fds, count, timeout, mask)
                                       : REAL(__ppoll_chk)(fds, count, timeout, mask, size);
}

enum {
    SET_COUNT = 3
}; /* for reading, writing and exceptions */

static int select_until(int limit, fd_set *const sets[SET_COUNT], int64_t deadline)
{
    static const short events[SET_COUNT] = {POLLIN, POLLOUT, POLLPRI};
    struct pollfd fds[FD_SETSIZE];
    nfds_t count = 0;
    limit = limit < FD_SETSIZE ? limit : FD_SETSIZE;
    for (int fd = 0; fd < limit; fd++) {
        int wanted = 0;
        for (int i = 0; i < SET_COUNT; i++) {
            wanted |= sets[i] != NULL && FD_ISSET(fd, sets[i]) ? events[i] : 0;
        }
        if (wanted != 0) {
            fds[count++] = (struct pollfd){.fd = fd, .events = (short)wanted};
        }
    }
    if (poll_until(fds, count, deadline) < 0) {
        return -1;
    }
    return REAL(select)(limit, sets[0], sets[1], sets[2], &(struct timeval){0});
}

int shim_select(int limit, fd_set *reads, fd_set *writes, fd_set *errors, struct timeval *timeout)
{
    if (self == NULL) {
        return REAL(select)(limit, reads, writes, errors, timeout);
    }
    int64_t deadline = SHIM_NEVER;
    if (timeout != NULL) {
        deadline = clocks_deadline_after(
            &(struct timespec){.tv_sec = timeout->tv_sec, .tv_nsec = timeout->tv_usec * 1000});
    }
    const int ready = select_until(limit, (fd_set *[]){reads, writes, errors}, deadline);
    if (timeout != NULL && deadline != SHIM_NEVER) {
        const int64_t now = scheduler_now();
        const struct timespec rest = clocks_timespec(deadline > now ? deadline - now : 0);
        *timeout = (struct timeval){.tv_sec = rest.tv_sec, .tv_usec = rest.tv_nsec / 1000};
    }
    return ready;
}

int shim_pselect(int limit,
                 fd_set *reads,
                 fd_set *writes,
                 fd_set *errors,
                 const struct timespec *timeout,
                 const sigset_t *mask)
{
    if (self == NULL) {
        return REAL(pselect)(limit, reads, writes, errors, timeout, mask);
    }
    return select_until(limit, (fd_set *[]){reads, writes, errors}, clocks_deadline_after(timeout));
}

static int epoll_until(int fd, struct epoll_event *events, int capacity, int64_t deadline)
{
    int ready = REAL(epoll_wait)(fd, events, capacity, 0);
    if (ready > 0) {
        interpreter_note_events();
    }
    while (ready == 0 && polling_await(fd, POLLIN, deadline)) {
        ready = signals_interrupt(RESTART_NEVER) ? -1 : REAL(epoll_wait)(fd, events, capacity, 0);
    }
    return ready;
}

int shim_epoll_wait(int fd, struct epoll_event *events, int capacity, int timeout_ms)
{
    return self != NULL ? epoll_until(fd, events, capacity, clocks_deadline_after_ms(timeout_ms))
                        : REAL(epoll_wait)(fd, events, capacity, timeout_ms);
}

int shim_epoll_pwait(
    int fd, struct epoll_event *events, int capacity, int timeout_ms, const sigset_t *mask)
{
    return self != NULL ? shim_epoll_wait(fd, events, capacity, timeout_ms)
                        : REAL(epoll_pwait)(fd, events, capacity, timeout_ms, mask);
}

int shim_epoll_pwait2(int fd,
                      struct epoll_event *events,
                      int capacity,
                      const struct timespec *timeout,
                      const sigset_t *mask)
{
    if (self != NULL) {
        return epoll_until(fd, events, capacity, clocks_deadline_after(timeout));
    }
    if (REAL(epoll_pwait2) == NULL) { /* before glibc 2.35 */
        errno = ENOSYS;
        return -1;
    }
    return REAL(epoll_pwait2)(fd, events, capacity, timeout, mask);
}
