/* How a job on Flink's own tasks comes to a stop if its input is unbounded.
 *
 * Windows, timers and rolling policies may keep rows in state, so the job runs on after its last record, still
 * with faults. Once the rows have arrived it is stopped, and no operator sees an end of input. Only if rows are
 * missing after the output delay is it drained, which tells rows that were held from rows that were lost. */
#ifndef SIM_CORE_ENGINE_ENDLESS_H
#define SIM_CORE_ENGINE_ENDLESS_H

#include "sinks/sink.h"

struct job;
struct judge;

/* Part of the job. Private. */
struct endless {
    uint32_t first_covering; /* the first checkpoint that covered all records */
    uint32_t starts;         /* of the job and its regions when the wait began; 0: it has not */
    nanos since;
    nanos until;
    nanos triggered_at;      /* the last checkpoint */
    uint32_t requests;       /* until then */
    uint32_t requests_least; /* between two checkpoints of the wait; UINT32_MAX: unknown */
    uint32_t early_checkpoints;
    bool has_all_rows;
    bool is_over;
};

/* How long the job may run on after its last record; 0 for any other kind of job. */
nanos endless_patience(const struct job *job, const struct judge *judge);

/* Call it before each event. Returns true when the job begins to stop, and faults must end. */
bool endless_advance(struct job *job, const struct judge *judge);

/* At a tick of the coordinator: when to ask again, or 0 if a checkpoint may begin now. */
nanos endless_tick(struct job *job);

/* True once for each slot when the wait begins: event time should now pass all records. */
bool endless_takes_watermark(const struct sink_env *env);

/* Whether the end of input that its writer has just been given stands for a stop without draining. */
bool endless_only_stops(const struct sink_env *env);

#endif
