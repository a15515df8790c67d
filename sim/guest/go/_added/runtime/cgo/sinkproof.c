/* Makes the calls of ../sinkproof.go and syscall/sinkproof.go through the C library. */
#define _GNU_SOURCE /* NOLINT(bugprone-reserved-*,readability-identifier-*): libc names it */

#include <errno.h>
#include <fcntl.h>
#include <sched.h>
#include <stdint.h>
#include <sys/epoll.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

enum request {
    TO_FUTEX = 1 << 16,
    TO_EPOLL_WAIT,
    TO_SLEEP,
    TO_YIELD,
    TO_READ_CLOCK,
    TO_FILL,
    TO_CHOOSE,
    TO_NEED_REAL_TIME,
};

union word {
    long number;
    int small; /* Go's releases for Linux that sinkproof supports are little-endian */
    void *pointer;
};

/* The shim has these, and is loaded only when the program runs. */
__attribute__((weak)) uint32_t sinkproof_shim_choose(uint32_t count);
__attribute__((weak)) void sinkproof_shim_need_real_time(void);

void sinkproof_call(union word *words);

static long nanoseconds_of(clockid_t clock)
{
    struct timespec now;
    clock_gettime(clock, &now);
    return now.tv_sec * 1000000000 + now.tv_nsec;
}

static long call(long request, const union word *a)
{
    switch (request) {
    case TO_FUTEX:
        return syscall(SYS_futex, a[0].pointer, a[1].number, a[2].number, a[3].pointer, 0L, 0L);
    case TO_EPOLL_WAIT:
        return epoll_wait(a[0].small, a[1].pointer, a[2].small, a[3].small);
    case TO_SLEEP:
        return usleep((useconds_t)a[0].number);
    case TO_YIELD:
        return sched_yield();
    case TO_READ_CLOCK:
        return nanoseconds_of(a[0].small);
    case TO_FILL:
        return syscall(SYS_getrandom, a[0].pointer, a[1].number, 0L);
    case TO_CHOOSE:
        return sinkproof_shim_choose((uint32_t)a[0].number);
    case TO_NEED_REAL_TIME:
        sinkproof_shim_need_real_time();
        return 0;
    case SYS_socket:
        return socket(a[0].small, a[1].small, a[2].small);
    case SYS_bind:
        return bind(a[0].small, (struct sockaddr *)a[1].pointer, (socklen_t)a[2].number);
    case SYS_connect:
        return connect(a[0].small, (struct sockaddr *)a[1].pointer, (socklen_t)a[2].number);
    case SYS_accept4:
        return accept4(a[0].small, (struct sockaddr *)a[1].pointer, a[2].pointer, a[3].small);
    case SYS_sendto:
        return sendto(a[0].small,
                      a[1].pointer,
                      (size_t)a[2].number,
                      a[3].small,
                      (struct sockaddr *)a[4].pointer,
                      (socklen_t)a[5].number);
    case SYS_sendmsg:
        return sendmsg(a[0].small, a[1].pointer, a[2].small);
    case SYS_openat:
        return openat(a[0].small, a[1].pointer, a[2].small, a[3].small);
    case SYS_close:
        return close(a[0].small);
    default:
        errno = ENOSYS;
        return -1;
    }
}

/* This may run in a signal handler, so errno stays as it was. */
void sinkproof_call(union word *words)
{
    const int before = errno;
    const long result = call(words[0].number, words + 1);
    words[0].number = result < 0 ? -errno : result;
    errno = before;
}
