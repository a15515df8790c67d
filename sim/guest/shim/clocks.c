#include "sim/guest/shim/clocks.h"

#include "sim/guest/shim/calls.h"
#include "sim/guest/shim/hotspot.h"
#include "sim/guest/shim/interpreter.h"
#include "sim/guest/shim/scheduler.h"
#include "sim/guest/shim/signals.h"

#include <errno.h>

#define MICROSECOND INT64_C(1000)
/* Runtimes express "for ever" as a long timeout: HotSpot's is three years. */
#define TIMEOUT_MAX (SECOND * 365 * 24 * 3600)
/* Python holds times as floats. From here on their precision stays the same for 34 years, so a timeout
 * is rounded alike in a process's first run and in its last. */
#define MONOTONIC_OFFSET ((SECOND << 30) - SHIM_SERVER_TIME)

int64_t clocks_nanoseconds(struct timespec time)
{
    if (time.tv_sec < 0) {
        return 0;
    }
    return time.tv_sec >= SHIM_NEVER / SECOND ? SHIM_NEVER : time.tv_sec * SECOND + time.tv_nsec;
}

struct timespec clocks_timespec(int64_t nanoseconds)
{
    return (struct timespec){.tv_sec = nanoseconds / SECOND, .tv_nsec = nanoseconds % SECOND};
}

static int64_t deadline_after(int64_t span)
{
    return span > TIMEOUT_MAX ? SHIM_NEVER : scheduler_now() + span;
}

static _Thread_local int64_t skew;

void sinkproof_shim_skew(int64_t nanoseconds)
{
    skew = nanoseconds;
}

void clocks_skew_java(void *jni, void *type, int64_t nanoseconds)
{
    (void)jni;
    (void)type;
    skew = nanoseconds;
}

static int64_t read_clock(clockid_t clock)
{
    const bool is_wall = clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE ||
                         clock == CLOCK_REALTIME_ALARM || clock == CLOCK_TAI;
    return scheduler_now() + (is_wall ? scheduler_wall_offset() + skew : MONOTONIC_OFFSET);
}

int64_t clocks_deadline_after(const struct timespec *span_or_null)
{
    return span_or_null == NULL ? SHIM_NEVER : deadline_after(clocks_nanoseconds(*span_or_null));
}

int64_t clocks_deadline_after_ms(int milliseconds)
{
    return milliseconds < 0 ? SHIM_NEVER : deadline_after(milliseconds * MILLISECOND);
}

int64_t clocks_deadline_at(clockid_t clock, const struct timespec *instant_or_null)
{
    if (instant_or_null == NULL) {
        return SHIM_NEVER;
    }
    return deadline_after(clocks_nanoseconds(*instant_or_null) - read_clock(clock));
}

static bool is_virtual(clockid_t clock)
{
    return scheduler_is_active() && clock >= 0 && clock != CLOCK_PROCESS_CPUTIME_ID &&
           clock != CLOCK_THREAD_CPUTIME_ID;
}

int shim_clock_gettime(clockid_t clock, struct timespec *time)
{
    if (!is_virtual(clock)) {
        return REAL(clock_gettime)(clock, time);
    }
    int64_t drift = 0;
    if (self != NULL && self->role == ROLE_APPLICATION && !self->is_at_breakpoint) {
        scheduler_spin(clock == CLOCK_REALTIME ? SPIN_WALL_READ : SPIN_CLOCK_READ);
        drift = interpreter_read_clock(__builtin_return_address(0), clock);
    } else if (self != NULL && self->role != ROLE_APPLICATION) {
        /* HotSpot's handshakes spin until the clock has moved. */
        self->drift += MICROSECOND;
        drift = self->drift;
    }
    *time = clocks_timespec(read_clock(clock) + drift);
    return 0;
}

int shim_gettimeofday(struct timeval *time, void *zone)
{
    if (!scheduler_is_active() || time == NULL) {
        return REAL(gettimeofday)(time, zone);
    }
    struct timespec now;
    shim_clock_gettime(CLOCK_REALTIME, &now);
    *time = (struct timeval){.tv_sec = now.tv_sec, .tv_usec = now.tv_nsec / MICROSECOND};
    return zone != NULL ? REAL(gettimeofday)(&(struct timeval){0}, zone) : 0;
}

time_t shim_time(time_t *result)
{
    struct timespec now;
    shim_clock_gettime(CLOCK_REALTIME, &now);
    if (result != NULL) {
        *result = now.tv_sec;
    }
    return now.tv_sec;
}

int shim_timespec_get(struct timespec *time, int base)
{
    return base == TIME_UTC && shim_clock_gettime(CLOCK_REALTIME, time) == 0 ? base : 0;
}

int shim_clock_nanosleep(clockid_t clock,
                         int flags,
                         const struct timespec *time,
                         struct timespec *rest)
{
    if (self == NULL || !is_virtual(clock)) {
        return REAL(clock_nanosleep)(clock, flags, time, rest);
    }
    if (time->tv_sec < 0 || time->tv_nsec < 0 || time->tv_nsec >= SECOND) {
        return EINVAL;
    }
    const bool is_absolute = (flags & TIMER_ABSTIME) != 0;
    const int64_t deadline =
        is_absolute ? clocks_deadline_at(clock, time) : clocks_deadline_after(time);
    while (scheduler_sleep(deadline) && deadline > scheduler_now()) {
        if (signals_interrupt(RESTART_NEVER)) {
            if (!is_absolute && rest != NULL) {
                *rest = clocks_timespec(deadline - scheduler_now());
            }
            return EINTR;
        }
    }
    return 0;
}

int shim_nanosleep(const struct timespec *span, struct timespec *rest)
{
    /* HotSpot's spin loops back off with short sleeps, which must end while the clock stands
     * still. Thread.sleep does not come here. */
    if (self != NULL && hotspot_is_running() &&
        (self->role == ROLE_RUNTIME || clocks_nanoseconds(*span) <= MILLISECOND)) {
        scheduler_yield(true);
        self->drift += clocks_nanoseconds(*span);
        const struct timespec pause = {.tv_nsec = 10 * MICROSECOND};
        return self->role == ROLE_APPLICATION ? 0 : REAL(nanosleep)(&pause, NULL);
    }
    const int error = shim_clock_nanosleep(CLOCK_MONOTONIC, 0, span, rest);
    if (error != 0) {
        errno = error;
    }
    return error != 0 ? -1 : 0;
}

int shim_usleep(useconds_t microseconds)
{
    const struct timespec span = clocks_timespec(microseconds * MICROSECOND);
    return shim_nanosleep(&span, NULL);
}

unsigned shim_sleep(unsigned seconds)
{
    if (self == NULL) {
        return REAL(sleep)(seconds);
    }
    struct timespec rest = {0};
    shim_clock_nanosleep(CLOCK_MONOTONIC, 0, &(struct timespec){.tv_sec = seconds}, &rest);
    return (unsigned)rest.tv_sec;
}
