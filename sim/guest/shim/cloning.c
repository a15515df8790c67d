#include "sim/guest/shim/cloning.h"

#include "sim/guest/shim/calls.h"
#include "sim/guest/shim/scheduler.h"

#include <sched.h>
#include <setjmp.h>
#include <stddef.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/stat.h>

/* On x86-64, a pthread_t is the thread pointer. The order of clone's arguments is also its own. */
#ifdef __x86_64__
#    define IS_SUPPORTED true
#else
#    define IS_SUPPORTED false
#endif

enum {
    PATIENCE_MS = 5000,
    NAME_SIZE = 16,
    FIRST_STACK_SIZE = 8192,
    /* Those of pthread_create. */
    THREAD_FLAGS = CLONE_VM | CLONE_FS | CLONE_FILES | CLONE_SYSVSEM | CLONE_SIGHAND |
                   CLONE_THREAD | CLONE_SETTLS | CLONE_PARENT_SETTID | CLONE_CHILD_CLEARTID,
};

/* It lies on the stack of its thread. */
struct stopped {
    struct stopped *next;
    sigjmp_buf registers;
    pthread_t id;
    pid_t *number;
    char name[NAME_SIZE];
    _Alignas(max_align_t) char first_stack[FIRST_STACK_SIZE];
};

static struct stopped *_Atomic stopped_threads;
static atomic_uint stopped_count;

/* Where the C library keeps the kernel's number of this thread. NULL if the kernel does not tell. */
static pid_t *place_of_number(void)
{
    pid_t *place = NULL;
    REAL(prctl)(PR_GET_TID_ADDRESS, &place, 0UL, 0UL, 0UL);
    return place != NULL && *place == REAL(syscall)(SYS_gettid) ? place : NULL;
}

static void start_again(void *context);

/* Returns in each copy. The thread sleeps in a bare system call, of which the C library keeps no state. */
static void stop_here(void)
{
    struct stopped own = {.id = pthread_self(), .number = place_of_number()};
    REAL(prctl)(PR_GET_NAME, own.name, 0UL, 0UL, 0UL);
    if (sigsetjmp(own.registers, true) != 0) {
        return;
    }
    if (self->is_abandoned) {
        self->revival = (struct revival){start_again, &own};
    } else {
        own.next = atomic_exchange(&stopped_threads, &own);
    }
    stopped_count++;
    for (;;) {
        REAL(syscall)(SYS_ppoll, NULL, 0UL, NULL, NULL, 0UL);
    }
}

static int resume(void *context)
{
    struct stopped *thread = context;
    REAL(prctl)(PR_SET_NAME, thread->name, 0UL, 0UL, 0UL);
    siglongjmp(thread->registers, 1);
}

/* Copies would write to the same memory, as they would to the heap of HotSpot's ZGC. */
static bool may_share_memory(void)
{
    FILE *maps = fopen("/proc/self/maps", "re");
    if (maps == NULL) {
        return true;
    }
    bool shares = false;
    for (char mode[5]; !shares && fscanf(maps, "%*s %4s%*[^\n]", mode) == 1;) {
        shares = mode[1] == 'w' && mode[3] == 's';
    }
    (void)fclose(maps);
    return shares;
}

/* A thread that has left the scheduler may still be ending. A folder has two links of its own. */
static bool have_all_stopped(void)
{
    struct stat threads;
    return stat("/proc/self/task", &threads) == 0 && threads.st_nlink - 2 == stopped_count + 1;
}

const char *cloning_prepare(void)
{
    static const char still_runs[] = "one of its threads does not stop";
    if (!IS_SUPPORTED || place_of_number() == NULL) {
        return "the processor is not x86-64, or the kernel lacks PR_GET_TID_ADDRESS";
    }
    if (may_share_memory()) {
        return "it has writable shared memory, as with ZGC or -XX:+UsePerfData";
    }
    if (!scheduler_send_others(stop_here)) {
        return still_runs;
    }
    for (int waited = 0; waited < PATIENCE_MS && !have_all_stopped(); waited++) {
        REAL(poll)(NULL, 0, 1);
    }
    return have_all_stopped() ? NULL : still_runs;
}

/* The C library's fork would hand the stacks of the other threads out again. */
pid_t cloning_copy(void)
{
    const unsigned long flags = CLONE_CHILD_SETTID | CLONE_CHILD_CLEARTID | SIGCHLD;
    return (pid_t)REAL(syscall)(SYS_clone, flags, NULL, NULL, place_of_number(), NULL);
}

static void start_again(void *context)
{
    struct stopped *thread = context;
    char *top = thread->first_stack + FIRST_STACK_SIZE;
    if (clone(resume, top, THREAD_FLAGS, thread, thread->number, thread->id, thread->number) < 0) {
        perror("sinkproof: a thread of the worker cannot be started");
        abort();
    }
}

void cloning_resume(void)
{
    stopped_count = 0;
    for (struct stopped *next = atomic_exchange(&stopped_threads, NULL); next != NULL;) {
        struct stopped *thread = next;
        next = thread->next; /* once it runs, it uses that part of its stack again */
        start_again(thread);
    }
}
