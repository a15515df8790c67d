#include "sim/os/watchdog.h"

#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#define READING_INTERVAL (50 * NANOS_PER_MS)
/* A longer gap between two readings means that this process was suspended too. */
#define GAP_MAX (250 * NANOS_PER_MS)

/* TIME_NEVER if the clock cannot be read. */
static nanos read_clock(clockid_t clock)
{
    struct timespec now;
    return clock_gettime(clock, &now) == 0 ? (nanos)now.tv_sec * NANOS_PER_S + (nanos)now.tv_nsec
                                           : TIME_NEVER;
}

static nanos read_cpu_time(pid_t pid)
{
    clockid_t clock = 0;
    return clock_getcpuclockid(pid, &clock) == 0 ? read_clock(clock) : TIME_NEVER;
}

/* Running or waiting for a processor. Without /proc the answer is no, so that wall time counts. */
static bool is_runnable(pid_t pid)
{
    char text[128];
    (void)snprintf(text, sizeof text, "/proc/%ld/stat", (long)pid);
    const int file = open(text, O_RDONLY);
    if (file < 0) {
        return false;
    }
    const ssize_t size = read(file, text, sizeof text - 1);
    (void)close(file);
    text[size > 0 ? size : 0] = '\0';
    /* "PID (NAME) STATE ...", where the name may contain parentheses. */
    const char *name_end = strrchr(text, ')');
    return name_end != NULL && strncmp(name_end, ") R", 3) == 0;
}

struct watchdog watchdog_start(pid_t pid)
{
    return (struct watchdog){
        .pid = pid, .wall_time = read_clock(CLOCK_MONOTONIC), .cpu_time = read_cpu_time(pid)};
}

bool watchdog_expired(struct watchdog *watchdog, nanos limit)
{
    const nanos wall_time = read_clock(CLOCK_MONOTONIC);
    const nanos gap = wall_time - watchdog->wall_time;
    if (limit == 0 || gap < READING_INTERVAL) {
        return false;
    }
    const nanos cpu_time = read_cpu_time(watchdog->pid);
    if (cpu_time != TIME_NEVER && cpu_time >= watchdog->cpu_time && is_runnable(watchdog->pid)) {
        watchdog->counted += cpu_time - watchdog->cpu_time;
    } else {
        watchdog->counted += gap < GAP_MAX ? gap : GAP_MAX;
    }
    watchdog->wall_time = wall_time;
    watchdog->cpu_time = cpu_time;
    return watchdog->counted > limit;
}
