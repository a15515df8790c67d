/* Recovery windows: how long each kind of delay may last, and what happens then. */
#ifndef SIM_CHECK_WINDOWS_WINDOWS_H
#define SIM_CHECK_WINDOWS_WINDOWS_H

#include "sim/check/windows/curve.h"
#include "sim/worker/source_limits.h"

#define WINDOW_COUNT        5u
#define WINDOW_SOURCE_KEEPS DAYS(7) /* an unread row, by default, in Kafka and in Pub/Sub */

/* Why a limit fails the check. */
enum window_fault {
    WINDOW_FAULT_NONE = 0,
    WINDOW_FAULT_ALWAYS,      /* not even the shortest delay is safe */
    WINDOW_FAULT_DECLARED,    /* it breaks the declared window */
    WINDOW_FAULT_UNEXPLAINED, /* nothing at the service has expired yet */
    WINDOW_FAULT_UNDECLARED,  /* likewise, but it is a stop that comes with age alone */
    WINDOW_FAULT_OWN_EXPIRY,  /* the program lets state expire that it still needs */
    WINDOW_FAULT_TOO_SHORT,   /* for --survive */
};

/* Where the outcome gets worse. */
struct window_limit {
    nanos before; /* the longest delay with a better outcome; 0 without one */
    enum window_outcome outcome;
    struct window_trial trial; /* the shortest with this one */
    enum time_limit cause;
    enum window_fault fault;
};

struct window {
    enum delay_kind kind;
    struct curve curve;
    bool applies;     /* the job has a moment at which such a delay can begin */
    nanos safe_up_to; /* without a limit: how far the search came */
    struct window_limit limits[WINDOW_OUTCOME_COUNT];
    uint32_t limit_count;
    struct source_limit source;
    bool is_bound_by_source; /* that limit is safe_up_to, and comes before the others */
};

struct windows {
    struct window_job job;
    nanos longest; /* delay that was to be tried */
    struct window items[WINDOW_COUNT];
    uint32_t measured_count; /* of the items */

    struct window_search *search; /* private */
};

/* The stages must be open. A thorough search has more probes and finer steps. See job.status. */
struct windows *windows_measure(struct stages *stages, bool is_thorough);

/* The same, one window at a time. */
struct windows *windows_begin(struct stages *stages, bool is_thorough);
const struct window *windows_measure_next(struct windows *windows);

/* Whether the search has had nothing to try, since it looks only at known expiries. */
bool windows_know_no_expiry(const struct windows *windows);

/* Whether a window without a shorter limit was not measured up to this delay. */
bool windows_fall_short_of(const struct windows *windows, nanos delay);

#endif
