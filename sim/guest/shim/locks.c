/* Locks and semaphores keep their real state: a thread tries the real operation, and waits in the
 * scheduler if that would block. Condition variables exist only in the scheduler. */
#include "sim/guest/shim/calls.h"
#include "sim/guest/shim/clocks.h"
#include "sim/guest/shim/hotspot.h"
#include "sim/guest/shim/scheduler.h"
#include "sim/guest/shim/signals.h"

#include <errno.h>
#include <limits.h>

/* Bits of glibc's types that no function returns. */
enum {
    ONCE_STATE_MASK = 3,
    ONCE_IN_PROGRESS = 1
};

/* While this is 0, unlocking needs no look at the scheduler. */
static atomic_int lock_waiter_count;

static int try_mutex(void *mutex)
{
    return pthread_mutex_trylock(mutex);
}

static int try_read_lock(void *lock)
{
    return pthread_rwlock_tryrdlock(lock);
}

static int try_write_lock(void *lock)
{
    return pthread_rwlock_trywrlock(lock);
}

static int acquire(void *lock, int64_t deadline, int (*try_lock)(void *))
{
    int error = try_lock(lock);
    while (error == EBUSY) {
        scheduler_lock();
        lock_waiter_count++;
        error = try_lock(lock);
        if (error != EBUSY) {
            scheduler_unlock();
        } else if (!scheduler_wait((struct wait){.object = lock, .deadline = deadline})) {
            error = ETIMEDOUT;
        }
        lock_waiter_count--;
    }
    return error;
}

/* All waiters wake: the oldest may have to queue for its turn while another could run at once. */
static int released(const void *lock, int error)
{
    atomic_thread_fence(memory_order_seq_cst);
    if (lock_waiter_count > 0) {
        scheduler_wake(lock, INT_MAX);
    }
    return error;
}

/* The scheduler may allocate, and jemalloc shares its mutexes with a thread that is not scheduled. */
int shim_pthread_mutex_lock(pthread_mutex_t *mutex)
{
    return self != NULL && !scheduler_is_locked_here() ? acquire(mutex, SHIM_NEVER, try_mutex)
                                                       : REAL(pthread_mutex_lock)(mutex);
}

int shim_pthread_mutex_clocklock(pthread_mutex_t *mutex,
                                 clockid_t clock,
                                 const struct timespec *instant)
{
    return self != NULL ? acquire(mutex, clocks_deadline_at(clock, instant), try_mutex)
                        : REAL(pthread_mutex_clocklock)(mutex, clock, instant);
}

int shim_pthread_mutex_timedlock(pthread_mutex_t *mutex, const struct timespec *instant)
{
    return self != NULL ? shim_pthread_mutex_clocklock(mutex, CLOCK_REALTIME, instant)
                        : REAL(pthread_mutex_timedlock)(mutex, instant);
}

int shim_pthread_mutex_unlock(pthread_mutex_t *mutex)
{
    return released(mutex, REAL(pthread_mutex_unlock)(mutex));
}

int shim_pthread_rwlock_rdlock(pthread_rwlock_t *lock)
{
    return self != NULL ? acquire(lock, SHIM_NEVER, try_read_lock)
                        : REAL(pthread_rwlock_rdlock)(lock);
}

int shim_pthread_rwlock_wrlock(pthread_rwlock_t *lock)
{
    return self != NULL ? acquire(lock, SHIM_NEVER, try_write_lock)
                        : REAL(pthread_rwlock_wrlock)(lock);
}

int shim_pthread_rwlock_unlock(pthread_rwlock_t *lock)
{
    return released(lock, REAL(pthread_rwlock_unlock)(lock));
}

static int await_signal(pthread_cond_t *condition, pthread_mutex_t *mutex, int64_t deadline)
{
    if (hotspot_is_exit_pause(deadline)) {
        REAL(nanosleep)(&(struct timespec){.tv_nsec = MILLISECOND}, NULL);
        return ETIMEDOUT;
    }
    scheduler_lock();
    const int error = REAL(pthread_mutex_unlock)(mutex);
    if (error != 0) {
        scheduler_unlock();
        return error;
    }
    if (lock_waiter_count > 0) {
        scheduler_wake_locked(mutex, INT_MAX);
    }
    const bool is_signalled =
        scheduler_wait((struct wait){.object = condition, .deadline = deadline});
    acquire(mutex, SHIM_NEVER, try_mutex);
    return is_signalled ? 0 : ETIMEDOUT;
}

int shim_pthread_cond_wait(pthread_cond_t *condition, pthread_mutex_t *mutex)
{
    return self != NULL ? await_signal(condition, mutex, SHIM_NEVER)
                        : REAL(pthread_cond_wait)(condition, mutex);
}

int shim_pthread_cond_clockwait(pthread_cond_t *condition,
                                pthread_mutex_t *mutex,
                                clockid_t clock,
                                const struct timespec *instant)
{
    return self != NULL ? await_signal(condition, mutex, clocks_deadline_at(clock, instant))
                        : REAL(pthread_cond_clockwait)(condition, mutex, clock, instant);
}

/* No function returns a condition's clock, and the place of its flag differs even between updates of
 * Debian 12's glibc. So the C library that is running shows which bit it sets. */
static clockid_t clock_of(const pthread_cond_t *condition)
{
    pthread_condattr_t attributes;
    pthread_cond_t monotonic;
    pthread_condattr_init(&attributes);
    pthread_condattr_setclock(&attributes, CLOCK_MONOTONIC);
    pthread_cond_init(&monotonic, &attributes);
    for (size_t i = 0; i < sizeof monotonic; i++) {
        if ((((const unsigned char *)&monotonic)[i] & ((const unsigned char *)condition)[i]) != 0) {
            return CLOCK_MONOTONIC;
        }
    }
    return CLOCK_REALTIME;
}

int shim_pthread_cond_timedwait(pthread_cond_t *condition,
                                pthread_mutex_t *mutex,
                                const struct timespec *instant)
{
    if (self == NULL) {
        return REAL(pthread_cond_timedwait)(condition, mutex, instant);
    }
    return await_signal(condition, mutex, clocks_deadline_at(clock_of(condition), instant));
}

int shim_pthread_cond_signal(pthread_cond_t *condition)
{
    return scheduler_wake(condition, 1) > 0 ? 0 : REAL(pthread_cond_signal)(condition);
}

int shim_pthread_cond_broadcast(pthread_cond_t *condition)
{
    const int error = REAL(pthread_cond_broadcast)(condition);
    scheduler_wake(condition, INT_MAX);
    return error;
}

int shim_pthread_once(pthread_once_t *once, void (*initialize)(void))
{
    while (self != NULL && (*(volatile int *)once & ONCE_STATE_MASK) == ONCE_IN_PROGRESS) {
        scheduler_yield(false);
    }
    return REAL(pthread_once)(once, initialize);
}

static int take(sem_t *semaphore, int64_t deadline)
{
    if (sem_trywait(semaphore) == 0) {
        return 0;
    }
    scheduler_lock();
    while (sem_trywait(semaphore) != 0) {
        if (!scheduler_wait(
                (struct wait){.object = semaphore, .semaphore = semaphore, .deadline = deadline})) {
            errno = ETIMEDOUT;
            return -1;
        }
        if (signals_interrupt(RESTART_IF_ASKED)) {
            return -1;
        }
        scheduler_lock();
    }
    scheduler_unlock();
    return 0;
}

int shim_sem_wait(sem_t *semaphore)
{
    return self != NULL ? take(semaphore, SHIM_NEVER) : REAL(sem_wait)(semaphore);
}

int shim_sem_clockwait(sem_t *semaphore, clockid_t clock, const struct timespec *instant)
{
    return self != NULL ? take(semaphore, clocks_deadline_at(clock, instant))
                        : REAL(sem_clockwait)(semaphore, clock, instant);
}

int shim_sem_timedwait(sem_t *semaphore, const struct timespec *instant)
{
    return self != NULL ? take(semaphore, clocks_deadline_at(CLOCK_REALTIME, instant))
                        : REAL(sem_timedwait)(semaphore, instant);
}

int shim_sem_post(sem_t *semaphore)
{
    const int result = REAL(sem_post)(semaphore);
    scheduler_wake(semaphore, 1);
    return result;
}
