/* A timerfd is an eventfd to which the scheduler adds the expirations. Both are read as one 64-bit
 * count, and their flags have the same values. */
#include "sim/guest/shim/timers.h"

#include "sim/guest/shim/calls.h"
#include "sim/guest/shim/clocks.h"
#include "sim/guest/shim/dialing.h"
#include "sim/guest/shim/family.h"
#include "sim/guest/shim/scheduler.h"
#include "sim/guest/shim/signals.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/timerfd.h>

struct timer {
    struct timer *next;
    int fd;
    pid_t owner;
    clockid_t clock;
    int64_t deadline;
    int64_t interval;
    bool has_fired;
};

static struct timer *timers; /* in order of creation */
static atomic_int timer_count;

static struct timer **link_to(int fd)
{
    struct timer **link = &timers;
    while (*link != NULL && (*link)->fd != fd) {
        link = &(*link)->next;
    }
    return link;
}

static struct timer *earliest(void)
{
    struct timer *first = timers;
    for (struct timer *timer = timers; timer != NULL; timer = timer->next) {
        first = timer->deadline < first->deadline ? timer : first;
    }
    return first;
}

int64_t timers_next_deadline(void)
{
    const struct timer *first = earliest();
    const int64_t alarm = signals_alarm_deadline();
    const int64_t other = dialing_next_deadline() < alarm ? dialing_next_deadline() : alarm;
    return first != NULL && first->deadline < other ? first->deadline : other;
}

void timers_reset(void)
{
    timers = NULL;
    timer_count = 0;
    signals_reset();
    dialing_reset();
}

void timers_fire_next(void)
{
    if (dialing_next_deadline() == timers_next_deadline()) {
        dialing_give_up_next();
        return;
    }
    struct timer *timer = earliest();
    if (timer == NULL || signals_alarm_deadline() <= timer->deadline) {
        signals_ring_alarm();
        return;
    }
    const bool repeats = timer->interval > 0;
    const int64_t count = repeats ? 1 + (scheduler_now() - timer->deadline) / timer->interval : 1;
    timer->deadline = repeats ? timer->deadline + count * timer->interval : SHIM_NEVER;
    timer->has_fired = true;
    eventfd_write(timer->fd, (eventfd_t)count);
}

int shim_timerfd_create(clockid_t clock, int flags)
{
    if (!scheduler_is_active()) {
        return REAL(timerfd_create)(clock, flags);
    }
    struct timer *timer = malloc(sizeof *timer);
    const int fd = timer != NULL ? eventfd(0, flags) : -1;
    if (fd < 0) {
        free(timer);
        return -1;
    }
    *timer = (struct timer){.fd = fd, .owner = real_pid(), .clock = clock, .deadline = SHIM_NEVER};
    scheduler_lock();
    *link_to(-1) = timer;
    timer_count++;
    scheduler_unlock();
    return fd;
}

static struct itimerspec setting_of(const struct timer *timer)
{
    const int64_t rest = timer->deadline > scheduler_now() ? timer->deadline - scheduler_now() : 1;
    return (struct itimerspec){.it_interval = clocks_timespec(timer->interval),
                               .it_value =
                                   clocks_timespec(timer->deadline == SHIM_NEVER ? 0 : rest)};
}

static void arm(struct timer *timer, int flags, const struct itimerspec *setting)
{
    if (timer->has_fired && REAL(poll)(&(struct pollfd){timer->fd, POLLIN, 0}, 1, 0) > 0) {
        REAL(eventfd_read)(timer->fd, &(eventfd_t){0});
    }
    timer->has_fired = false;
    timer->interval = clocks_nanoseconds(setting->it_interval);
    if (clocks_deadline_after(&setting->it_interval) == SHIM_NEVER) {
        timer->interval = 0;
    }
    if (clocks_nanoseconds(setting->it_value) == 0) {
        timer->deadline = SHIM_NEVER;
    } else if ((flags & TFD_TIMER_ABSTIME) != 0) {
        timer->deadline = clocks_deadline_at(timer->clock, &setting->it_value);
    } else {
        timer->deadline = clocks_deadline_after(&setting->it_value);
    }
}

static int
exchange(int fd, int flags, const struct itimerspec *new_or_null, struct itimerspec *old_or_null)
{
    scheduler_lock();
    struct timer *timer = *link_to(fd);
    if (timer != NULL && old_or_null != NULL) {
        *old_or_null = setting_of(timer);
    }
    if (timer != NULL && new_or_null != NULL) {
        arm(timer, flags, new_or_null);
    }
    scheduler_unlock();
    if (timer == NULL) {
        errno = EINVAL;
    }
    return timer != NULL ? 0 : -1;
}

int shim_timerfd_settime(int fd, int flags, const struct itimerspec *new, struct itimerspec *old)
{
    return scheduler_is_active() ? exchange(fd, flags, new, old)
                                 : REAL(timerfd_settime)(fd, flags, new, old);
}

int shim_timerfd_gettime(int fd, struct itimerspec *setting)
{
    return scheduler_is_active() ? exchange(fd, 0, NULL, setting)
                                 : REAL(timerfd_gettime)(fd, setting);
}

int shim_close(int fd)
{
    if (family_owns(fd)) {
        return 0;
    }
    if (scheduler_is_active() && timer_count > 0) {
        scheduler_lock();
        struct timer **link = link_to(fd);
        struct timer *timer = *link;
        /* The child of a vfork shares this list, but closes only its copy of the descriptor. */
        if (timer != NULL && timer->owner == real_pid()) {
            *link = timer->next;
            timer_count--;
            free(timer);
        }
        scheduler_unlock();
    }
    return REAL(close)(fd);
}
