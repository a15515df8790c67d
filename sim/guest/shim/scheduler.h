/* Decides which thread runs. The shim replaces every blocking call with a wait in this module, so it
 * knows exactly when no thread can run.
 *
 * One application thread runs at a time: it holds the turn until it blocks. When the last running
 * thread blocks, that thread picks the next one: a ready thread, in the order that the parent has
 * set, else those with a ready descriptor, else the one whose deadline passed first. If there is none
 * it reports to the parent and waits for the new time.
 *
 * A runtime's own threads (compiler, garbage collector) run whenever they can. The turn does not
 * pass while one of them runs, so a thread that only waited for them continues, and their timing
 * has no effect on the order of application threads. */
#ifndef SIM_GUEST_SHIM_SCHEDULER_H
#define SIM_GUEST_SHIM_SCHEDULER_H

#include "sim/guest/shim/clock_protocol.h"

#include <poll.h>
#include <pthread.h>
#include <semaphore.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stdint.h>

#define MILLISECOND INT64_C(1000000)
#define SECOND      INT64_C(1000000000)

enum role {
    ROLE_APPLICATION = 0,
    ROLE_RUNTIME,  /* runs freely; its deadlines expire, but never move the clock */
    ROLE_DEBUGGER, /* runs freely, and waits in real time */
};

enum spin {
    SPIN_CLOCK_READ = 0,
    SPIN_WALL_READ,
    SPIN_POLL,
    SPIN_KIND_COUNT
};

enum thread_state {
    THREAD_RUNNING = 0,
    THREAD_WAITING,
    THREAD_READY
};

enum queue_kind {
    QUEUE_OBJECT = 0,
    QUEUE_TIMED,
    QUEUE_POLLING,
    QUEUE_READY,
    QUEUE_KIND_COUNT
};

/* A wait ends at a wake-up for its object, when a descriptor is ready, or at its deadline. In a
 * whole program it also ends whenever a signal may have come. */
struct wait {
    const void *object;
    sem_t *semaphore; /* the object, if another process might post it */
    struct pollfd *fds;
    nfds_t fd_count;
    int64_t deadline; /* on the monotonic clock */
};

/* How to give a thread a kernel thread again. Zeroed, it has one. */
struct revival {
    void (*start)(void *context);
    void *context;
};

struct thread {
    /* Set before scheduler_add. */
    enum role role;
    pthread_t id;
    void *(*start)(void *);
    void *argument;
    bool is_unnamed; /* a thread of HotSpot whose role is not known yet */

    /* The thread's own. */
    bool is_at_breakpoint; /* it keeps the turn when it blocks, and waits in real time */
    bool was_stopped;      /* by a debugger; its reader clears it */
    bool follows_collections;
    atomic_bool is_in_wait;
    _Atomic uint32_t deferred_signals; /* a bit for each number */
    uint32_t delivered_signals;        /* at the end of its last wait */
    uint32_t exit_round;
    uint32_t idle_polls; /* of at most a millisecond, that have timed out in a row */
    int64_t drift;       /* of a runtime thread's clock, since it last blocked */
    bool is_abandoned;   /* read; see scheduler_abandon_after */
    struct revival revival;

    /* Private. */
    struct thread *next; /* in order of creation */
    struct thread *next_to_wake;
    uint64_t serial;         /* rises in order of creation */
    enum thread_state state; /* set by queues_set_state */
    struct {
        struct thread *previous;
        struct thread *next;
    } links[QUEUE_KIND_COUNT];
    struct wait wait;
    uint64_t ticket; /* the lowest goes first */
    uint64_t first_ticket;
    uint64_t rank;                   /* in a shuffled order, the lowest goes first */
    uint64_t ranks;                  /* the sequence of the ranks that it gives out */
    uint32_t spins[SPIN_KIND_COUNT]; /* since its last wait that was no part of a spin */
    uint32_t yields;
    uint32_t delays;  /* at points of preemption, since it last waited for anything else */
    bool is_leftover; /* it had a deadline when the last seed came */
    bool has_timed_out;
    bool is_stopped;    /* it waits for a debugger */
    atomic_int may_run; /* a futex, with an enum summons */
};

/* The calling thread. NULL if the shim does not schedule it; it then makes the real calls. */
extern _Thread_local struct thread *self;

/* Begin with the calling thread, reporting to the socket `parent`. */
void scheduler_start(int parent);
void scheduler_set_parent(int parent);
/* Wait for the first turn, which brings the time. */
void scheduler_await_start(void);
/* Make the shim inert, in the child of a fork. */
void scheduler_stop(void);
bool scheduler_is_active(void);

int64_t scheduler_now(void);
int64_t scheduler_wall_offset(void);

void scheduler_lock(void);
void scheduler_unlock(void);
bool scheduler_is_locked_here(void);

/* With the lock held: wait, and return without the lock. False means that the deadline passed.
 * Preserves errno. */
bool scheduler_wait(struct wait wait);
/* With the lock held: wake the `count` oldest waiters for an object. Returns how many there were. */
int scheduler_wake_locked(const void *object, int count);

/* The rest is called without the lock. */
int scheduler_wake(const void *object, int count);
/* Returns whether it woke early. */
bool scheduler_sleep(int64_t deadline);

/* Note a call that a busy wait would repeat. A thread that makes very many without blocking is put
 * to sleep for a millisecond, or it would wait for ever. */
void scheduler_spin(enum spin spin);

/* Let the thread run that the caller spins for. In HotSpot that is usually a runtime thread. */
void scheduler_yield(bool is_hotspot);

/* If the parent's order preempts, let the caller compete with the ready threads for the turn. */
void scheduler_preempt(void);

/* One of `count` ways in which a runtime may order its own tasks. 0 is its usual one. */
uint32_t scheduler_choose(uint32_t count);

/* Tell the parent that the process cannot go on in virtual time. The caller never runs again. */
void scheduler_need_real_time(void);

/* Let the other threads run until all wait. Each then calls `errand` inside its wait. False if one
 * does not wait. */
bool scheduler_send_others(void (*errand)(void));

/* The serial of the newest thread. */
uint64_t scheduler_last_serial(void);

/* Let the other threads run until all wait. Then take the deadlines and descriptors from the waits of the
 * application's threads that are newer than `serial`. Such a thread runs again only if another wakes it,
 * as happens to those of a library's shared pool. */
void scheduler_abandon_after(uint64_t serial);

/* Take over a new thread from malloc, which itself calls scheduler_enter first. */
void scheduler_add(struct thread *thread);
void scheduler_enter(struct thread *thread);
void scheduler_set_role(enum role role);
void scheduler_exit(void);
void scheduler_await_exit(pthread_t id);

/* In a signal handler: keep the signal for later if the thread may not run now, and say so. */
bool scheduler_defer_signal(int number);
/* Wake all application threads before time passes. The kernel chooses which one gets a signal, and
 * only a thread that runs is sure to have got it. The lock may be held. */
void scheduler_expect_signal(void);

/* Note that the process may be about to start another. It is not idle while that one works. */
void scheduler_expect_child(void);
/* The socket to the parent if that wants a shim_dial, and otherwise -1. */
int scheduler_parent_to_ask(void);
bool scheduler_must_greet(void);

#endif
