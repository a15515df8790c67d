/* Recovery windows: how long each kind of delay may last, and what happens then.
 *
 * --- Method and limits ---
 *
 * A job with one subtask meets one delay at its second checkpoint. Downtime and outages are tried
 * at each step of the commit cycle, and the worst result counts. The delays go past each expiry and
 * up to 45 days. Each limit is then found by bisection, to within 1 %. The runs of a whole job cost
 * more, so it meets only downtime, with true clocks: just beyond each expiry of less than 7 days,
 * and what `--survive` asks for. If its own state expires, it also meets almost 7 days.
 *
 * - A long delay is simulated in steps, each of which has only a few checkpoints, retries and
 *   restarts. A limit is not reported if it disappears with finer steps.
 * - If long delays take too much CPU time, as with a fixed-rate timer, the window ends at the
 *   longest delay that was judged. There is no verdict if that is less than `--survive` requires.
 * - sinkproof cannot look into a sink's state. "Rows are kept" means that there is state which
 *   could hold them, and that nothing that a writer has staged has expired.
 * - The measurement leaves out the sources of Flink and Kafka Connect, Spanner's row deletion
 *   policies, table maintenance and the timeouts of real servers. It also leaves out batch jobs,
 *   upgrades, and two delays in one run.
 *
 * For scenarios, the limits come from formulas instead. On seven sinks in C, the measured limits
 * are within 0.5 % of those formulas.
 *
 * --- Wrong clocks and late requests ---
 *
 * A sink that compares the age of a row with an expiry needs a margin. A clock may start a minute
 * from true time and jump by another minute, so the clock that stamps a row and the one that checks
 * its age can be four minutes apart. The request that follows can take effect as late as its
 * deadline.
 *
 * `check` tries these worst cases just before and after each expiry. With names that last an hour
 * and a deadline of 20 s, a sink must stop at an age of less than 55m 40s. A request that carries
 * no deadline gets the service's: 30 s for Cloud Tasks.
 *
 * Harm that only these runs show becomes a further limit of the window, and breaks a declared one.
 * The other limits are those for true clocks, so a sink may stop up to four minutes earlier than
 * printed. If your clocks are better or worse, give `--set engine.clock_offset` and `--set
 * engine.clock_jump`.
 *
 * A worker may count the age of a row from the time at which its message was published, and a
 * connector of Kafka Connect from the timestamp of a record. */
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
