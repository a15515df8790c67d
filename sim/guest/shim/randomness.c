#include "sim/guest/shim/randomness.h"

#include "sim/guest/shim/calls.h"
#include "sim/guest/shim/scheduler.h"
#include "sim/guest/shim/writes.h"

#include <dlfcn.h>
#include <fcntl.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>

enum {
    NOTED_FDS_MAX = 4096,
    MEMORY_MAJOR = 1,
    RANDOM_MINOR = 8,
    URANDOM_MINOR = 9
};

static _Atomic uint64_t state;
static _Atomic unsigned run_seed;
static bool was_opened_as_device[NOTED_FDS_MAX];

void randomness_seed(uint64_t seed)
{
    state = seed;
    run_seed = (unsigned)(seed ^ (seed >> 32));
    srand(run_seed);
}

/* SplitMix64. */
static uint64_t next_word(void)
{
    const uint64_t step = UINT64_C(0x9e3779b97f4a7c15);
    uint64_t word = atomic_fetch_add(&state, step) + step;
    word = (word ^ (word >> 30)) * UINT64_C(0xbf58476d1ce4e5b9);
    word = (word ^ (word >> 27)) * UINT64_C(0x94d049bb133111eb);
    return word ^ (word >> 31);
}

ssize_t shim_getrandom(void *data, size_t size, unsigned flags)
{
    /* A debugger must leave the program the bytes that it gets without one. */
    if (!scheduler_is_active() ||
        (self != NULL && (self->is_at_breakpoint || self->role == ROLE_DEBUGGER))) {
        return REAL(getrandom)(data, size, flags);
    }
    for (size_t done = 0; done < size; done += sizeof(uint64_t)) {
        const uint64_t word = next_word();
        memcpy((char *)data + done, &word, size - done < sizeof word ? size - done : sizeof word);
    }
    return (ssize_t)size;
}

int shim_getentropy(void *data, size_t size)
{
    if (!scheduler_is_active()) {
        return REAL(getentropy)(data, size);
    }
    shim_getrandom(data, size, 0);
    return 0;
}

/* librdkafka seeds its jitter and its choice of partitions with the address of a thread. */
int shim_rand_r(unsigned *seed)
{
    static _Thread_local unsigned seeded_by;
    static _Thread_local unsigned
        kafka_state; /* so that a client left by an earlier run moves no other */
    if (seeded_by != run_seed) {
        seeded_by = run_seed;
        kafka_state = run_seed;
    }
    Dl_info caller;
    const bool is_kafka = scheduler_is_active() &&
                          dladdr(__builtin_return_address(0), &caller) != 0 &&
                          strstr(caller.dli_fname, "librdkafka") != NULL;
    return REAL(rand_r)(is_kafka ? &kafka_state : seed);
}

bool randomness_is_device(int fd)
{
    if (fd < 0 || fd >= NOTED_FDS_MAX || !was_opened_as_device[fd]) {
        return false;
    }
    /* The number may have been closed and reused since. */
    struct stat status;
    was_opened_as_device[fd] = fstat(fd, &status) == 0 && S_ISCHR(status.st_mode) &&
                               (status.st_rdev == makedev(MEMORY_MAJOR, RANDOM_MINOR) ||
                                status.st_rdev == makedev(MEMORY_MAJOR, URANDOM_MINOR));
    return was_opened_as_device[fd];
}

static int open_noting(open_function *real, const char *path, int flags, va_list rest)
{
    const bool has_mode = (flags & O_CREAT) != 0 || (flags & O_TMPFILE) == O_TMPFILE;
    path = writes_path_to_open(AT_FDCWD, path, flags);
    const int fd = path == NULL ? -1 : real(path, flags, has_mode ? va_arg(rest, mode_t) : 0);
    if (fd >= 0 && fd < NOTED_FDS_MAX) {
        was_opened_as_device[fd] =
            strcmp(path, "/dev/urandom") == 0 || strcmp(path, "/dev/random") == 0;
    }
    return fd;
}

int shim_open(const char *path, int flags, ...)
{
    va_list rest;
    va_start(rest, flags);
    const int fd = open_noting(REAL(open), path, flags, rest);
    va_end(rest);
    return fd;
}

int shim_open64(const char *path, int flags, ...)
{
    va_list rest;
    va_start(rest, flags);
    const int fd = open_noting(REAL(open64), path, flags, rest);
    va_end(rest);
    return fd;
}
