/* Whether a collection of the sink's own code keeps growing.
 *
 * The host counts the entries of each at intervals: of checkpoints without a fault, of restarts in one
 * process, or of rows that the sink takes while all its requests fail. A cache grows in the same way
 * until it is full, so growth is a finding only if the host has found nothing in the code that could
 * end it. Otherwise it is a note, and a suspect for the larger runs of memory_trial.h. */
#ifndef SIM_HOSTED_OBSERVERS_MEMORY_H
#define SIM_HOSTED_OBSERVERS_MEMORY_H

#include "sim/hosted/attempts/driver.h"
#include "sim/hosted/observers/leak_trend.h"
#include "sim/hosted/observers/memory_trial.h"

#define MEMORY_OUTAGE_INTERVAL 4 /* rows */

enum memory_series {
    MEMORY_OVER_CHECKPOINTS = 0,
    MEMORY_OVER_RESTARTS,
    MEMORY_IN_OUTAGE,
};

/* Of one run. Zeroed, nothing has been counted. All of it is private. */
struct memory_watch {
    enum memory_series series;
    uint32_t disturbances; /* a further one starts the series again */
    uint32_t counted_at;   /* in the unit of the series */
    nanos counted_time;
    uint32_t successes;
    uint32_t errors; /* since the last success */
    uint32_t counted_errors;
    bool is_found;
    struct buffer collections;
    struct memory_trial trial;
    struct memory_trial_result last_trial; /* outlasts the run */
};

void memory_watch_see_response(struct hosted *hosted, const struct port_answer *response);

/* Before a command: ask the host for a count if one is due. */
void memory_watch_prepare(const struct hosted_operator *op);
void memory_watch_hear(struct hosted *hosted, json_t *reply);
void memory_watch_end_run(struct hosted *hosted);

/* That of the last run of a hosted sink in this process. */
struct memory_trial_result memory_watch_last_trial(const struct sink_type *sink);

#endif
