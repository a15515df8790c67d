#include "sim/guest/shim/scheduler.h"

#include "sim/guest/shim/calls.h"
#include "sim/guest/shim/debuggers.h"
#include "sim/guest/shim/family.h"
#include "sim/guest/shim/queues.h"
#include "sim/guest/shim/randomness.h"
#include "sim/guest/shim/signals.h"
#include "sim/guest/shim/timers.h"

#include <errno.h>
#include <limits.h>
#include <linux/futex.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <sys/wait.h>

enum {
    YIELDS_PER_SWITCH = 16,  /* of an application thread in HotSpot */
    YIELDS_WHEN_STUCK = 200, /* of a runtime thread that is the only one running */
    CHILD_PATIENCE_MS = 5000,
    IDLE_POLLS_ON_TIME = 8,
    IDLE_POLL_DOUBLINGS = 5,      /* to 32 ms */
    RUNTIME_TIMER_PERIOD_MS = 20, /* real time */
};

enum summons {
    SUMMONS_NONE = 0,
    SUMMONS_TO_RUN,
    SUMMONS_TO_ERRAND,
};

_Thread_local struct thread *self;

static _Thread_local bool has_lock;

static struct {
    pthread_mutex_t lock;
    bool is_active;
    int parent;
    struct shim_time time; /* the last from the parent */
    bool has_run;          /* since then */
    atomic_bool expects_signal;
    _Atomic int64_t now;
    _Atomic int64_t wall_offset;

    struct thread main_thread;
    struct thread *threads;
    struct thread **last_link; /* the NULL that ends `threads` */
    struct thread *abandoned;  /* these may be a thousand, and are not among `threads` */
    struct thread *holder;     /* of the turn; it may be blocked */
    struct thread *to_wake;
    void (*errand)(void);
    uint32_t thread_count;
    uint32_t running_count;
    uint32_t stopped_count; /* by a debugger; the turn does not pass meanwhile */
    uint64_t last_ticket;
    uint64_t last_serial;
    _Atomic uint32_t order; /* enum shim_order */
    uint64_t ranks;         /* the sequence for threads that a deadline or descriptor wakes */

    struct pollfd *fds;
    size_t fd_capacity;
    int child_patience_ms;
    uint32_t stuck_children;
    int64_t runtime_timers_at; /* real time */
    uint32_t forced_switches;
    uint64_t leftover_wakeups;
} all = {.lock = PTHREAD_MUTEX_INITIALIZER};

/* A thread that waits for this object continues as soon as the runtime's threads have blocked. */
static const char runtime_is_quiet;

/* A thread that was put to sleep in a busy wait waits for this object. It may be in compiled Java
 * code, where a safepoint needs it back. */
static const char busy_wait;

void scheduler_start(int parent)
{
    memset(&all, 0, sizeof all);
    pthread_mutex_init(&all.lock, NULL);
    queues_reset();
    all.has_run = true;
    all.parent = parent;
    all.now = SHIM_MONOTONIC_START;
    all.wall_offset = SHIM_WALL_START - SHIM_MONOTONIC_START;
    all.main_thread.id = pthread_self();
    self = all.threads = all.holder = &all.main_thread;
    all.last_link = &all.main_thread.next;
    all.thread_count = all.running_count = 1;
    all.is_active = true;
}

void scheduler_set_parent(int parent)
{
    all.parent = parent;
}

void scheduler_stop(void)
{
    all.is_active = false;
    self = NULL;
}

bool scheduler_is_active(void)
{
    return all.is_active;
}

int64_t scheduler_now(void)
{
    return atomic_load_explicit(&all.now, memory_order_relaxed);
}

int64_t scheduler_wall_offset(void)
{
    return atomic_load_explicit(&all.wall_offset, memory_order_relaxed);
}

static void set_time(struct shim_time time)
{
    all.time = time;
    all.now = time.monotonic;
    all.wall_offset = time.wall_offset;
    all.order = time.order;
    all.ranks = time.shuffle;
    if (time.seed != 0) {
        randomness_seed(time.seed);
        for (struct thread *t = all.threads; t != NULL; t = t->next) {
            t->is_leftover = t->role == ROLE_APPLICATION && t->wait.deadline != SHIM_NEVER;
        }
    }
}

/* --- Passing the turn, with the lock held --------------------------------------------------- */

void scheduler_lock(void)
{
    has_lock = true;
    REAL(pthread_mutex_lock)(&all.lock);
}

bool scheduler_is_locked_here(void)
{
    return has_lock;
}

/* Threads are woken after unlocking, or they would run straight into the lock. */
void scheduler_unlock(void)
{
    struct thread *thread = all.to_wake;
    all.to_wake = NULL;
    REAL(pthread_mutex_unlock)(&all.lock);
    has_lock = false;
    while (thread != NULL) {
        struct thread *next = thread->next_to_wake;
        const struct revival revival = thread->revival;
        thread->revival = (struct revival){0};
        atomic_store(&thread->may_run, SUMMONS_TO_RUN);
        if (revival.start != NULL) {
            revival.start(revival.context);
        } else if (thread != self) {
            REAL(syscall)(SYS_futex, &thread->may_run, FUTEX_WAKE_PRIVATE, 1);
        }
        thread = next;
    }
}

static void append(struct thread *thread)
{
    thread->next = NULL;
    *all.last_link = thread;
    all.last_link = &thread->next;
}

static void forget(const struct thread *thread)
{
    struct thread **link = thread->is_abandoned ? &all.abandoned : &all.threads;
    while (*link != thread) {
        link = &(*link)->next;
    }
    *link = thread->next;
    if (all.last_link == &thread->next) {
        all.last_link = link;
    }
}

static void run(struct thread *thread)
{
    if (thread->is_abandoned) {
        forget(thread);
        append(thread);
        thread->is_abandoned = false;
    }
    queues_set_state(thread, THREAD_RUNNING);
    all.has_run = true;
    all.running_count++;
    all.stopped_count -= thread->is_stopped;
    thread->is_stopped = false;
    if (thread->role == ROLE_APPLICATION) {
        all.holder = thread;
    }
    thread->next_to_wake = all.to_wake;
    all.to_wake = thread;
}

/* SplitMix64. */
static uint64_t next_rank(uint64_t *sequence)
{
    uint64_t bits = *sequence += UINT64_C(0x9e3779b97f4a7c15);
    bits = (bits ^ bits >> 30) * UINT64_C(0xbf58476d1ce4e5b9);
    bits = (bits ^ bits >> 27) * UINT64_C(0x94d049bb133111eb);
    return bits ^ bits >> 31;
}

/* A rank follows from that of the waking thread. With one sequence for all, a garbage collection, or
 * a thread that a library starts only in the first run of a process, would shift every later rank.
 * HotSpot's reference handler is woken by whichever thread caused a collection, so it uses up no rank. */
static void give_rank(struct thread *thread)
{
    if (thread->follows_collections) {
        thread->rank = UINT64_MAX;
    } else if (all.running_count == 0) {
        thread->rank = next_rank(&all.ranks);
    } else {
        thread->rank = self != NULL && self == all.holder ? next_rank(&self->ranks) : UINT64_MAX;
    }
    thread->ranks = thread->rank;
}

static void make_ready(struct thread *thread)
{
    thread->ticket = ++all.last_ticket;
    if (thread->role != ROLE_APPLICATION || thread == all.holder || thread->is_stopped) {
        run(thread);
    } else {
        queues_set_state(thread, THREAD_READY);
        give_rank(thread);
    }
}

int scheduler_wake_locked(const void *object, int count)
{
    int woken = 0;
    for (; woken < count; woken++) {
        struct thread *oldest = queues_first_for(object);
        if (oldest == NULL) {
            break;
        }
        make_ready(oldest);
    }
    return woken;
}

static bool goes_first(const struct thread *younger, const struct thread *older)
{
    switch (atomic_load(&all.order)) {
    case SHIM_ORDER_LAST_READY:
    case SHIM_ORDER_WOKEN_FIRST:
        return younger->ticket > older->ticket;
    case SHIM_ORDER_OLDEST:
        return false;
    case SHIM_ORDER_YOUNGEST:
        return true;
    case SHIM_ORDER_SHUFFLED:
    case SHIM_ORDER_PREEMPTED:
    case SHIM_ORDER_DELAYED:
        return younger->rank < older->rank;
    default:
        return younger->ticket < older->ticket;
    }
}

static bool run_next_ready(void)
{
    struct thread *next = NULL;
    for (struct thread *t = queues_next_ready(NULL); t != NULL; t = queues_next_ready(t)) {
        if (next == NULL || goes_first(t, next)) {
            next = t;
        }
    }
    if (next != NULL) {
        run(next);
    }
    return next != NULL;
}

static nfds_t gather_descriptors(void)
{
    nfds_t count = 0;
    for (struct thread *t = queues_next_polling(NULL); t != NULL; t = queues_next_polling(t)) {
        const nfds_t more = t->wait.fd_count;
        if (count + more > all.fd_capacity) {
            all.fd_capacity = 2 * (count + more);
            struct pollfd *larger = realloc(all.fds, all.fd_capacity * sizeof *larger);
            if (larger == NULL) {
                abort();
            }
            all.fds = larger;
        }
        memcpy(all.fds + count, t->wait.fds, more * sizeof *all.fds);
        count += more;
    }
    return count;
}

static bool wake_for_descriptors(int real_timeout_ms)
{
    const nfds_t count = gather_descriptors();
    if (count == 0 && real_timeout_ms == 0) {
        return false;
    }
    int ready = 0;
    do {
        ready = REAL(poll)(all.fds, count, real_timeout_ms);
    } while (ready < 0 && errno == EINTR);
    const struct pollfd *polled = all.fds;
    struct thread *next = NULL;
    for (struct thread *t = queues_next_polling(NULL); t != NULL && ready > 0; t = next) {
        next = queues_next_polling(t);
        bool is_ready = false;
        for (nfds_t i = t->wait.fd_count; i > 0; i--) {
            is_ready |= (polled++)->revents != 0;
        }
        if (is_ready) {
            make_ready(t);
        }
    }
    return ready > 0;
}

static void time_out(struct thread *thread)
{
    thread->has_timed_out = true;
    all.leftover_wakeups += thread->is_leftover;
    make_ready(thread);
}

/* Virtual time passes so fast that the runtime's periodic tasks would be due in every round. */
static bool expire_runtime_waits(void)
{
    struct timespec real;
    REAL(clock_gettime)(CLOCK_MONOTONIC_COARSE, &real);
    const int64_t real_now = real.tv_sec * SECOND + real.tv_nsec;
    if (real_now < all.runtime_timers_at) {
        return false;
    }
    all.runtime_timers_at = real_now + RUNTIME_TIMER_PERIOD_MS * MILLISECOND;
    for (struct thread *t = all.threads; t != NULL; t = t->next) {
        if (t->state == THREAD_WAITING && t->role == ROLE_RUNTIME && t->wait.deadline <= all.now) {
            time_out(t);
        }
    }
    return all.running_count > 0;
}

/* Another process runs in real time. Its output is awaited, but not for ever: it may be a daemon. */
static bool await_child_process(void)
{
    if (all.child_patience_ms == 0) {
        return false;
    }
    siginfo_t child = {0};
    if (REAL(waitid)(P_ALL, 0, &child, WEXITED | WNOHANG | WNOWAIT) != 0 || child.si_pid != 0) {
        all.child_patience_ms = 0;
        return true; /* it may have written since the last poll */
    }
    all.stuck_children += --all.child_patience_ms == 0;
    wake_for_descriptors(1);
    return true;
}

static void report_idle(int64_t next_deadline)
{
    struct shim_idle idle = {.next_deadline = next_deadline,
                             .thread_count = all.thread_count,
                             .forced_switches = all.forced_switches,
                             .stuck_children = all.stuck_children,
                             .leftover_wakeups = all.leftover_wakeups};
    if (next_deadline == SHIM_AT_START || !family_run_members(all.time, &idle)) {
        set_time(family_report(all.parent, idle, all.has_run));
        all.has_run = false;
    }
}

void scheduler_await_start(void)
{
    scheduler_lock();
    report_idle(SHIM_AT_START);
    all.has_run = true;
    scheduler_unlock();
}

/* Wake the threads that a signal or another process may concern. */
static bool wake_for_family(void)
{
    const bool wakes_all = atomic_exchange(&all.expects_signal, false);
    bool has_woken = false;
    for (struct thread *t = all.threads; t != NULL; t = t->next) {
        int value = 0;
        if (t->state == THREAD_WAITING &&
            ((wakes_all && t->role == ROLE_APPLICATION) || t->deferred_signals != 0 ||
             (t->wait.semaphore != NULL && sem_getvalue(t->wait.semaphore, &value) == 0 &&
              value > 0))) {
            make_ready(t);
            has_woken = true;
        }
    }
    return has_woken;
}

/* In the default order, one timer and all that it causes come before the next. */
static void time_out_together(struct thread *first)
{
    const int64_t deadline = first->wait.deadline;
    do {
        time_out(first);
        first = all.order == SHIM_ORDER_FIRST_READY ? NULL : queues_first_timed();
    } while (first != NULL && first->wait.deadline == deadline);
}

static void advance(void)
{
    struct thread *first = queues_first_timed();
    const int64_t of_thread = first != NULL ? first->wait.deadline : SHIM_NEVER;
    const int64_t of_timer = timers_next_deadline();
    if (first != NULL && of_thread <= all.now && of_thread <= of_timer) {
        time_out_together(first);
    } else if (of_timer <= all.now) {
        timers_fire_next();
    } else if (!await_child_process() && !expire_runtime_waits()) {
        report_idle(of_thread < of_timer ? of_thread : of_timer);
    }
}

/* Call after the caller has stopped running. */
static void pass_turn(void)
{
    all.running_count--;
    if (all.running_count > 0 || scheduler_wake_locked(&runtime_is_quiet, 1) > 0 ||
        all.stopped_count > 0) {
        return;
    }
    all.holder = NULL;
    while (all.running_count == 0 && !run_next_ready()) {
        if (!(family_exists() && wake_for_family()) && !wake_for_descriptors(0)) {
            advance();
        }
    }
}

/* --- Waiting -------------------------------------------------------------------------------- */

static void await_turn(void)
{
    for (int summons = 0;
         (summons = atomic_exchange(&self->may_run, SUMMONS_NONE)) != SUMMONS_TO_RUN;) {
        if (summons == SUMMONS_TO_ERRAND) {
            all.errand();
        }
        REAL(syscall)(SYS_futex, &self->may_run, FUTEX_WAIT_PRIVATE, 0, NULL);
    }
}

static void block(struct wait wait)
{
    self->wait = wait;
    self->delays = 0;
    queues_set_state(self, THREAD_WAITING);
    self->ticket = ++all.last_ticket;
    self->has_timed_out = false;
    pass_turn();
    scheduler_unlock();
}

static void wait_in_real_time(struct wait wait)
{
    const int64_t span = wait.deadline > all.now ? wait.deadline - all.now : 0;
    const struct timespec timeout = {.tv_sec = span / SECOND, .tv_nsec = span % SECOND};
    const struct timespec *limit = wait.deadline == SHIM_NEVER ? NULL : &timeout;
    block((struct wait){.object = wait.object, .deadline = SHIM_NEVER});
    bool has_timed_out = false;
    if (wait.fd_count > 0) {
        has_timed_out = REAL(ppoll)(wait.fds, wait.fd_count, limit, NULL) == 0;
    }
    while (wait.fd_count == 0 && !has_timed_out && self->may_run == 0) {
        has_timed_out =
            REAL(syscall)(SYS_futex, &self->may_run, FUTEX_WAIT_PRIVATE, 0, limit) != 0 &&
            errno == ETIMEDOUT;
    }
    scheduler_lock();
    if (self->state == THREAD_WAITING) {
        self->has_timed_out = has_timed_out;
        make_ready(self);
    }
    scheduler_unlock();
}

/* The kinds are counted apart, because the runtime itself reads the monotonic clock a varying number of times. */
static bool has_spun_too_long(enum spin spin)
{
    static const struct {
        uint32_t at_first;
        uint32_t between_sleeps;
    } limits[SPIN_KIND_COUNT] = {[SPIN_CLOCK_READ] = {1000000, 1000},
                                 [SPIN_WALL_READ] = {500000, 500},
                                 [SPIN_POLL] = {200, 2}};
    if (++self->spins[spin] < limits[spin].at_first) {
        return false;
    }
    self->spins[spin] -= limits[spin].between_sleeps;
    return true;
}

static bool is_brief_poll(struct wait wait)
{
    return wait.fd_count > 0 && wait.deadline > all.now && wait.deadline <= all.now + MILLISECOND;
}

/* librdkafka polls its socket every millisecond while it waits for a response, and each of those waits
 * costs a report to the parent. A descriptor that gets ready still ends a longer wait at once. */
static int64_t stretched_deadline(struct wait wait)
{
    if (!is_brief_poll(wait) || self->idle_polls < IDLE_POLLS_ON_TIME || !family_exists()) {
        return wait.deadline;
    }
    const uint32_t doublings = (self->idle_polls - IDLE_POLLS_ON_TIME) / 2;
    return all.now +
           (MILLISECOND << (doublings < IDLE_POLL_DOUBLINGS ? doublings : IDLE_POLL_DOUBLINGS));
}

bool scheduler_wait(struct wait wait)
{
    const bool is_brief = is_brief_poll(wait);
    const int saved_errno = errno;
    const int64_t began = all.now;
    const bool is_application = self->role == ROLE_APPLICATION;
    self->is_in_wait = true;
    self->is_stopped =
        self->role != ROLE_DEBUGGER && (self->is_at_breakpoint || debuggers_hold_caller());
    self->was_stopped |= self->is_stopped;
    all.stopped_count += self->is_stopped;
    if (self->role == ROLE_DEBUGGER || self->is_stopped) {
        wait_in_real_time(wait);
    } else {
        if (wait.deadline > all.now) {
            self->spins[SPIN_POLL] = self->yields = 0;
            wait.deadline = stretched_deadline(wait);
        } else if (is_application && has_spun_too_long(SPIN_POLL)) {
            wait.deadline = all.now + MILLISECOND;
        }
        block(wait);
    }
    await_turn();
    /* A loop that allocates waits for the collector again and again, which takes no virtual time. */
    if (all.now > began) {
        self->spins[SPIN_CLOCK_READ] = self->spins[SPIN_WALL_READ] = 0;
    }
    self->drift = 0;
    self->is_in_wait = false;
    const bool has_timed_out = self->has_timed_out;
    self->idle_polls = is_brief && has_timed_out ? self->idle_polls + 1 : 0;
    signals_deliver();
    errno = saved_errno;
    return !has_timed_out;
}

int scheduler_wake(const void *object, int count)
{
    /* With the lock held, this is a signal handler or the C library working for the shim. */
    if (!all.is_active || has_lock) {
        return 0;
    }
    const int saved_errno = errno;
    scheduler_lock();
    const int woken = scheduler_wake_locked(object, count);
    scheduler_unlock();
    errno = saved_errno;
    return woken;
}

bool scheduler_sleep(int64_t deadline)
{
    scheduler_lock();
    return scheduler_wait((struct wait){.deadline = deadline});
}

void scheduler_spin(enum spin spin)
{
    if (self->role == ROLE_APPLICATION && !has_lock && has_spun_too_long(spin)) {
        const uint32_t count = self->spins[spin];
        scheduler_lock();
        scheduler_wait((struct wait){.object = &busy_wait, .deadline = all.now + MILLISECOND});
        self->spins[spin] = count;
    }
}

/* A safepoint may need a thread that waits for its turn, or that sleeps in a busy wait. */
static bool run_any_for_safepoint(void)
{
    const bool has_woken = scheduler_wake_locked(&busy_wait, INT_MAX) > 0;
    return run_next_ready() || has_woken;
}

static void yield_in_runtime(void)
{
    scheduler_lock();
    if (all.running_count > 1 || scheduler_wake_locked(&runtime_is_quiet, 1) > 0) {
        self->yields = 0;
    } else if (++self->yields % YIELDS_WHEN_STUCK == 0 && run_any_for_safepoint()) {
        all.forced_switches++;
    }
    scheduler_unlock();
    REAL(sched_yield)();
}

/* HotSpot's own spin loops yield as Thread.yield does, but how often depends on real time. They end
 * once the runtime's threads are quiet, so only a long series of yields passes the turn. */
void scheduler_yield(bool is_hotspot)
{
    if (self->role != ROLE_APPLICATION) {
        yield_in_runtime();
    } else if (!is_hotspot || ++self->yields % YIELDS_PER_SWITCH == 0) {
        scheduler_sleep(all.now);
    } else {
        scheduler_lock();
        block((struct wait){.object = &runtime_is_quiet, .deadline = SHIM_NEVER});
        await_turn();
    }
}

#define POINTS_PER_DELAY 3u
/* Between two waits of a thread. The harness stretches the sleeps of a silent process, so that a long loop would
 * take hours and look like a stall. */
#define DELAYS_MAX 32u

void scheduler_preempt(void)
{
    if (all.order < SHIM_ORDER_PREEMPTED || self->role != ROLE_APPLICATION ||
        self->is_at_breakpoint) {
        return;
    }
    scheduler_lock();
    self->rank = next_rank(&self->ranks);
    if (all.order == SHIM_ORDER_DELAYED && self->rank % POINTS_PER_DELAY == 0 &&
        self->delays < DELAYS_MAX) {
        const uint32_t delays = self->delays + 1;
        scheduler_wait((struct wait){.deadline = all.now + MILLISECOND});
        self->delays = delays;
        return;
    }
    queues_set_state(self, THREAD_READY);
    pass_turn();
    scheduler_unlock();
    await_turn();
}

uint32_t scheduler_choose(uint32_t count)
{
    if (all.order >= SHIM_ORDER_SHUFFLED) {
        return (uint32_t)(next_rank(&self->ranks) % count);
    }
    return all.order == SHIM_ORDER_FIRST_READY ? 0 : count - 1;
}

void scheduler_need_real_time(void)
{
    all.stuck_children++;
    for (;;) {
        scheduler_sleep(SHIM_NEVER);
    }
}

static void send_on_errand(struct thread *first_or_null)
{
    for (struct thread *t = first_or_null; t != NULL; t = t->next) {
        if (t != self) {
            atomic_store(&t->may_run, SUMMONS_TO_ERRAND);
            REAL(syscall)(SYS_futex, &t->may_run, FUTEX_WAKE_PRIVATE, 1);
        }
    }
}

bool scheduler_send_others(void (*errand)(void))
{
    scheduler_sleep(all.now);
    scheduler_lock();
    const bool all_wait = all.running_count == 1 && queues_next_ready(NULL) == NULL;
    all.errand = errand;
    if (all_wait) {
        send_on_errand(all.threads);
        send_on_errand(all.abandoned);
    }
    scheduler_unlock();
    return all_wait;
}

uint64_t scheduler_last_serial(void)
{
    return all.last_serial;
}

void scheduler_abandon_after(uint64_t serial)
{
    scheduler_sleep(all.now);
    scheduler_lock();
    struct thread *next = NULL;
    for (struct thread *t = all.threads; t != NULL; t = next) {
        next = t->next;
        if (t->serial > serial && t->role == ROLE_APPLICATION && t->state != THREAD_RUNNING) {
            const void *object = t->state == THREAD_WAITING ? t->wait.object : NULL;
            queues_set_state(t, THREAD_RUNNING);
            t->wait = (struct wait){.object = object, .deadline = SHIM_NEVER};
            queues_set_state(t, THREAD_WAITING);
            forget(t);
            t->next = all.abandoned;
            all.abandoned = t;
            t->is_abandoned = true;
        }
    }
    scheduler_unlock();
}

/* --- The life of a thread ------------------------------------------------------------------- */

void scheduler_add(struct thread *thread)
{
    scheduler_lock();
    append(thread);
    all.thread_count++;
    thread->serial = ++all.last_serial;
    /* A debugger's threads must not shift the order of the others. */
    if (thread->is_unnamed && !debuggers_hold_caller()) {
        give_rank(thread);
    }
    make_ready(thread);
    thread->first_ticket = thread->ticket;
    scheduler_unlock();
}

void scheduler_enter(struct thread *thread)
{
    self = thread;
    await_turn();
}

void scheduler_set_role(enum role role)
{
    scheduler_lock();
    const bool needs_turn = role == ROLE_APPLICATION && self->role != ROLE_APPLICATION;
    self->role = role;
    if (role != ROLE_APPLICATION && all.holder == self) {
        all.holder = NULL;
    }
    if (needs_turn) {
        queues_set_state(self, THREAD_READY);
        self->ticket = self->first_ticket;
        pass_turn();
    }
    scheduler_unlock();
    if (needs_turn) {
        await_turn();
    }
}

void scheduler_exit(void)
{
    struct thread *thread = self;
    scheduler_lock();
    forget(thread);
    all.thread_count--;
    scheduler_wake_locked(thread, INT_MAX);
    if (all.holder == thread) {
        all.holder = NULL;
    }
    if (all.thread_count > 0) {
        pass_turn();
    }
    scheduler_unlock();
    self = NULL;
    if (thread != &all.main_thread) {
        free(thread);
    }
}

void scheduler_await_exit(pthread_t id)
{
    scheduler_lock();
    for (const struct thread *t = all.threads; t != NULL;) {
        if (t != self && pthread_equal(t->id, id)) {
            scheduler_wait((struct wait){.object = t, .deadline = SHIM_NEVER});
            scheduler_lock();
            t = all.threads;
        } else {
            t = t->next;
        }
    }
    scheduler_unlock();
}

bool scheduler_defer_signal(int number)
{
    if (self == NULL || !(has_lock || self->is_in_wait || self->state != THREAD_RUNNING)) {
        return false;
    }
    self->deferred_signals |= 1U << number;
    return true;
}

void scheduler_expect_signal(void)
{
    all.expects_signal = true;
}

void scheduler_expect_child(void)
{
    scheduler_lock();
    all.child_patience_ms = CHILD_PATIENCE_MS;
    scheduler_unlock();
}

int scheduler_parent_to_ask(void)
{
    return all.time.asks_to_dial != 0 ? all.parent : -1;
}

bool scheduler_must_greet(void)
{
    return all.time.asks_to_greet != 0;
}
