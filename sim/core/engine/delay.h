/* One long delay, at a chosen point of the job's second commit cycle. Faults end with it.
 *
 * A month of checkpoints, retries and restarts would cost too much, so a delay has steps. In each
 * the job runs until it has used an allowance of them. Its next checkpoint, restart and timers then
 * wait for the next step. A job that is quiet by itself is never held back. */
#ifndef SIM_CORE_ENGINE_DELAY_H
#define SIM_CORE_ENGINE_DELAY_H

#include "sim/core/world.h"

enum delay_kind {
    DELAY_NONE = 0,
    DELAY_DOWNTIME,        /* all processes crash, and restart at the end */
    DELAY_OUTAGE,          /* every request is refused */
    DELAY_LOST_RESPONSES,  /* every request takes effect, and gets no response */
    DELAY_SLOW_CHECKPOINT, /* no checkpoint completes; in Kafka Connect, no offset commit */
    DELAY_IDLE,            /* no input, after two thirds of it; this has no moment */
    DELAY_RESTART_LOOP,    /* a crash, and another before each checkpoint would complete */
    DELAY_KIND_COUNT,
};

enum delay_moment {
    DELAY_AT_BARRIER = 0,
    DELAY_BEFORE_CHECKPOINT, /* all tasks have acknowledged it */
    DELAY_BEFORE_COMMIT,     /* it is complete, and no task knows */
    DELAY_IN_COMMIT,         /* the next write has taken effect, and has no response yet */
    DELAY_MOMENT_COUNT,
};

/* Wall clocks are as wrong as the job permits, in one direction before the delay and in the other
 * after it. A process jumps when the delay begins, and a new one also starts with the other offset. */
enum delay_clocks {
    DELAY_CLOCKS_TRUE = 0,
    DELAY_CLOCKS_BACK, /* the delay looks shorter than it is */
    DELAY_CLOCKS_AHEAD,
};

/* As in scenario files; NULL last. */
extern const char *const delay_kind_names[];
extern const char *const delay_moment_names[];
extern const char *const delay_clocks_names[];

struct delay_config {
    enum delay_kind kind;
    enum delay_moment moment;
    nanos length;
    uint32_t steps;
    enum delay_clocks clocks;
    bool has_late_requests; /* after it, the first request of each method arrives at its deadline */
};

enum delay_phase {
    DELAY_AHEAD = 0,
    DELAY_ACTIVE,
    DELAY_OVER,
    DELAY_ABANDONED, /* the job could not be held back, so the delay ended early */
};

struct delay {
    /* read */
    enum delay_phase phase;
    nanos begin;
    nanos end;
    /* private */
    uint32_t step;
    nanos step_end;
    uint64_t work_allowed; /* as a total of the run */
    uint32_t ticks_left;
    uint32_t offset_commits;
    uint32_t writes_before; /* of DELAY_IN_COMMIT */
    bool awaits_write;
    bool is_crash_due;
    bool stays_down;
};

/* The world must have a job. */
const struct delay *delay_of(const struct world *world);

/* When a timer of the sink fires that is due at this time. */
nanos delay_timer(const struct world *world, nanos due);

#endif
