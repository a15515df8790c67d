/* <threads.h>, which librdkafka uses. In glibc its objects are those of pthreads, but its functions
 * call them internally, where they cannot be replaced. */
#include "sim/guest/shim/calls.h"

#include <errno.h>
#include <stdint.h>
#include <stdlib.h>

struct start {
    thrd_start_t function;
    void *argument;
};

static int result_of(int error)
{
    return error == 0 ? thrd_success : error == ETIMEDOUT ? thrd_timedout : thrd_error;
}

static void *run(void *memory)
{
    const struct start start = *(struct start *)memory;
    free(memory);
    /* NOLINTNEXTLINE(performance-no-int-to-ptr): thrd_exit passes its result in the same way */
    return (void *)(intptr_t)start.function(start.argument);
}

int shim_thrd_create(thrd_t *id, thrd_start_t function, void *argument)
{
    struct start *start = malloc(sizeof *start);
    if (start == NULL) {
        return thrd_nomem;
    }
    *start = (struct start){function, argument};
    const int error = shim_pthread_create(id, NULL, run, start);
    if (error != 0) {
        free(start);
    }
    return result_of(error);
}

int shim_thrd_join(thrd_t id, int *result)
{
    void *value = NULL;
    const int error = shim_pthread_join(id, &value);
    if (result != NULL) {
        *result = (int)(intptr_t)value;
    }
    return result_of(error);
}

int shim_thrd_sleep(const struct timespec *span, struct timespec *rest)
{
    const int error = shim_clock_nanosleep(CLOCK_REALTIME, 0, span, rest);
    return error == 0 ? 0 : error == EINTR ? -1 : -2;
}

void shim_thrd_yield(void)
{
    (void)shim_sched_yield();
}

int shim_mtx_lock(mtx_t *mutex)
{
    return result_of(shim_pthread_mutex_lock((pthread_mutex_t *)mutex));
}

int shim_mtx_timedlock(mtx_t *mutex, const struct timespec *until)
{
    return result_of(shim_pthread_mutex_timedlock((pthread_mutex_t *)mutex, until));
}

int shim_mtx_unlock(mtx_t *mutex)
{
    return result_of(shim_pthread_mutex_unlock((pthread_mutex_t *)mutex));
}

int shim_cnd_wait(cnd_t *condition, mtx_t *mutex)
{
    return result_of(shim_pthread_cond_wait((pthread_cond_t *)condition, (pthread_mutex_t *)mutex));
}

int shim_cnd_timedwait(cnd_t *condition, mtx_t *mutex, const struct timespec *until)
{
    return result_of(
        shim_pthread_cond_timedwait((pthread_cond_t *)condition, (pthread_mutex_t *)mutex, until));
}

int shim_cnd_signal(cnd_t *condition)
{
    return result_of(shim_pthread_cond_signal((pthread_cond_t *)condition));
}

int shim_cnd_broadcast(cnd_t *condition)
{
    return result_of(shim_pthread_cond_broadcast((pthread_cond_t *)condition));
}

void shim_call_once(once_flag *flag, void (*function)(void))
{
    (void)shim_pthread_once((pthread_once_t *)flag, function);
}
