/* What a delay did to a job. The oracles have judged the run; this only sorts their violations. */
#ifndef SIM_CHECK_WINDOWS_OUTCOME_H
#define SIM_CHECK_WINDOWS_OUTCOME_H

#include "sim/run/reproducer.h"

/* A later one is worse. */
enum window_outcome {
    WINDOW_NOT_REACHED = 0, /* the job has no such moment, or the sink refuses such settings */
    WINDOW_SAFE,
    WINDOW_UNKNOWN, /* the run reached a limit of the harness */
    WINDOW_STOPS,
    WINDOW_CORRUPTS,
    WINDOW_DUPLICATES,
    WINDOW_STOPS_AND_LOSES,
    WINDOW_LOSES,
    WINDOW_OUTCOME_COUNT,
};

static inline bool window_is_unsafe(enum window_outcome outcome)
{
    return outcome >= WINDOW_STOPS;
}

/* "stops", for JSON and file names; "the job stops, and its rows are kept". */
const char *window_outcome_name(enum window_outcome outcome);
const char *window_outcome_sentence(enum window_outcome outcome);

struct window_run {
    enum window_outcome outcome;
    bool has_violation;     /* a declared stop has none */
    bool has_redelivery;    /* of a worker's message, during the delay */
    nanos redelivery_pause; /* the least time between two such deliveries */
    nanos ended_at;
    uint64_t later_methods; /* a digest of the set of methods that were called after the delay */
    struct time_limits limits;
};

/* The `observe` of a stage whose data is a struct window_run. */
void window_run_observe(void *data, struct reproducer *reproducer);

#endif
