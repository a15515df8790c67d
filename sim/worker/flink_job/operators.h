/* What the launcher has seen of the sources, operators and sinks of a Flink job; see Operators.java and
 * InputRules.java. */
#ifndef SIM_WORKER_FLINK_JOB_OPERATORS_H
#define SIM_WORKER_FLINK_JOB_OPERATORS_H

#include "sim/core/engine/flink_job.h"
#include "sim/os/text.h"

#include <jansson.h>

#define FLINK_SINKS_MAX 64u

/* Of the trial runs. Zeroed, nothing is known. */
struct flink_operators {
    bool is_settled; /* set by the caller; it then stays as it is */
    bool has_event_time;
    bool has_checkpoint;  /* without one, the rest has not been reported */
    nanos shortest_ttl;   /* of state that was read; 0: none has one */
    nanos shortest_timer; /* in processing time; likewise */
    struct flink_sink {
        const char *name;
        bool has_rows;
    } sinks[FLINK_SINKS_MAX];
    uint32_t sink_count;
    const char *uncommitted_or_null;   /* the sources that read aborted transactions */
    const char *conflict_or_null;      /* of its settings */
    const char *mode_conflict_or_null; /* likewise, but only with exactly-once */
};

/* Take any report of the launcher, in a step of the worker and before the report's own event. */
void flink_operators_see(struct flink_operators *operators,
                         struct text_pool *texts,
                         const struct sink_env *env,
                         const json_t *report);

#endif
