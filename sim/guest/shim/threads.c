#include "sim/guest/shim/threads.h"

#include "sim/guest/shim/debuggers.h"
#include "sim/guest/shim/hotspot.h"
#include "sim/guest/shim/scheduler.h"

#include <errno.h>
#include <limits.h>
#include <stdarg.h>
#include <stdlib.h>
#include <sys/prctl.h>

/* From linux/prctl.h, whose older versions lack them. */
enum {
    PRCTL_FUTEX_HASH = 78,
    PRCTL_FUTEX_HASH_SET_SLOTS = 1,
};

static pthread_key_t exit_key;

/* Other destructors of thread-specific data may block, so this one waits for the last round. */
static void on_thread_exit(void *thread)
{
    if (self == NULL) {
        return;
    }
    if (++self->exit_round < PTHREAD_DESTRUCTOR_ITERATIONS) {
        pthread_setspecific(exit_key, thread);
    } else {
        scheduler_exit();
    }
}

void threads_init(void)
{
    static bool has_key;
    if (!has_key && pthread_key_create(&exit_key, on_thread_exit) != 0) {
        abort();
    }
    has_key = true;
    /* Since Linux 6.17, a process gets a table of futexes that is sized for its processors, and hundreds
     * of waiting threads overfill it. No slots means the system's large table. */
    REAL(prctl)(PRCTL_FUTEX_HASH, (unsigned long)PRCTL_FUTEX_HASH_SET_SLOTS, 0UL, 0UL, 0UL);
    pthread_setspecific(exit_key, self);
}

static void *run_thread(void *thread)
{
    pthread_setspecific(exit_key, thread);
    scheduler_enter(thread);
    return self->start(self->argument);
}

/* A thread of HotSpot runs freely until its name is known, just before its first Java code. Its
 * creator holds the JVM's thread list meanwhile, and a safepoint could not stop it in the queue. */
int shim_pthread_create(pthread_t *id,
                        const pthread_attr_t *attributes,
                        void *(*start)(void *),
                        void *argument)
{
    if (self == NULL) {
        return REAL(pthread_create)(id, attributes, start, argument);
    }
    struct thread *thread = calloc(1, sizeof *thread);
    if (thread == NULL) {
        return EAGAIN;
    }
    thread->start = start;
    thread->argument = argument;
    thread->is_unnamed = hotspot_starts_thread(start);
    thread->role = self->is_at_breakpoint || debuggers_hold_caller() ? ROLE_DEBUGGER : self->role;
    if (thread->is_unnamed) {
        thread->role = ROLE_RUNTIME;
    }
    const int error = REAL(pthread_create)(id, attributes, run_thread, thread);
    if (error != 0) {
        free(thread);
        return error;
    }
    thread->id = *id;
    scheduler_add(thread);
    return 0;
}

int shim_pthread_join(pthread_t id, void **result)
{
    if (self != NULL) {
        scheduler_await_exit(id);
    }
    return REAL(pthread_join)(id, result);
}

void threads_note_name(const char *name)
{
    if (self != NULL && self->is_unnamed) {
        self->is_unnamed = false;
        self->follows_collections = hotspot_follows_collections(name);
        scheduler_set_role(hotspot_role_of(name));
    }
}

int shim_pthread_setname_np(pthread_t id, const char *name)
{
    if (pthread_equal(id, pthread_self())) {
        threads_note_name(name);
    }
    return REAL(pthread_setname_np)(id, name);
}

int shim_prctl(int option, ...)
{
    va_list list;
    va_start(list, option);
    void *arguments[4];
    for (int i = 0; i < 4; i++) {
        arguments[i] = va_arg(list, void *);
    }
    va_end(list);
    if (option == PR_SET_NAME) {
        threads_note_name(arguments[0]);
    }
    return REAL(prctl)(option, arguments[0], arguments[1], arguments[2], arguments[3]);
}

int shim_sched_yield(void)
{
    if (self == NULL) {
        return REAL(sched_yield)();
    }
    scheduler_yield(hotspot_is_running());
    return 0;
}

/* gRPC's C core picks queues and shards by the current processor. */
int shim_sched_getcpu(void)
{
    return self != NULL ? 0 : REAL(sched_getcpu)();
}

uint32_t sinkproof_shim_choose(uint32_t count)
{
    return self != NULL ? scheduler_choose(count) : 0;
}

void sinkproof_shim_need_real_time(void)
{
    if (self != NULL) {
        scheduler_need_real_time();
    }
}

void sinkproof_shim_preempt(void)
{
    if (self != NULL) {
        scheduler_preempt();
    }
}

void threads_preempt_java(void *jni, void *type)
{
    (void)jni;
    (void)type;
    sinkproof_shim_preempt();
}

void sinkproof_shim_breakpoint(int is_stopped)
{
    if (self != NULL) {
        self->is_at_breakpoint = is_stopped != 0;
    }
}
