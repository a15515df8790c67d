/* Gives a database server the wall clock and the random numbers of a run, so that now(), expiries and
 * random ids repeat. PostgreSQL and Redis read both through these two functions. Their waits use other
 * clocks, which stay real. */
#define _DEFAULT_SOURCE /* NOLINT(bugprone-reserved-identifier,readability-identifier-naming): gettimeofday */
#include "sim/guest/server_clock/shared_clock.h"

#include <fcntl.h>
#include <stdatomic.h>
#include <stddef.h>
#include <sys/mman.h>
#include <sys/time.h>
#include <unistd.h>

#define EXPORTED __attribute__((visibility("default")))

/* NOLINTNEXTLINE(readability-identifier-naming): OpenSSL's name */
EXPORTED int RAND_bytes(unsigned char *data, int size);

/* A server reads the clock before it changes its directory, starts a thread or forks. */
static struct shared_clock *shared(void)
{
    /* NOLINTNEXTLINE(cppcoreguidelines-avoid-non-const-global-variables): no caller could own it */
    static struct shared_clock *clock;
    if (clock == NULL) {
        const int file = open(SHARED_CLOCK_FILE, O_RDWR | O_CLOEXEC);
        clock = mmap(NULL, sizeof(*clock), PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
        if (clock == MAP_FAILED) { /* NOLINT(performance-no-int-to-ptr): POSIX defines it so */
            _exit(127);
        }
        (void)close(file);
        clock->is_attached = 1;
    }
    return clock;
}

/* NOLINTNEXTLINE(readability-inconsistent-declaration-parameter-name) */
EXPORTED int gettimeofday(struct timeval *time, void *zone)
{
    (void)zone;
    const uint64_t wall_us = shared()->wall_ns / 1000;
    *time = (struct timeval){(time_t)(wall_us / 1000000), (suseconds_t)(wall_us % 1000000)};
    return 0;
}

/* SplitMix64. */
int RAND_bytes(unsigned char *data, int size)
{
    const uint64_t step = UINT64_C(0x9e3779b97f4a7c15);
    for (int i = 0; i < size; i++) {
        uint64_t word = atomic_fetch_add(&shared()->random_state, step) + step;
        word = (word ^ (word >> 30)) * UINT64_C(0xbf58476d1ce4e5b9);
        word = (word ^ (word >> 27)) * UINT64_C(0x94d049bb133111eb);
        data[i] = (unsigned char)(word ^ (word >> 31));
    }
    return 1;
}
