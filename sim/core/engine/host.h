/* Hooks for a sink whose operators run outside the engine's thread, on the engine's clock.
 *
 * Such a sink is still a struct sink_type. It differs in three ways: any event, or the mere passing of
 * time, can make any of its operators speak; its state is not in the arena, so a run cannot be copied;
 * and it follows Flink's rules rather than the stricter ones of sinks/sink.h. It may send while it
 * closes, leave connections open, and cancel what has just ended. */
#ifndef SIM_CORE_ENGINE_HOST_H
#define SIM_CORE_ENGINE_HOST_H

#include "sim/core/history/journal.h"
#include "sim/core/world.h"
#include "sinks/sink.h"

struct job_config;
struct result;

struct job_host {
    void *context;
    /* Before the first operator is made. */
    void (*begin)(void *context, struct world *world);
    /* Before each event: let the operators run up to its time, or until one of them is woken. False
     * ends the run at a limit, without a verdict. */
    bool (*run_until)(void *context, nanos due);
    /* After the last operator has gone. May turn the result into a limit, and say which. */
    void (*finish)(void *context, struct result *result);
    bool has_slots; /* see slot.h */
    bool has_group; /* see group.h */
};

/* Restarts that a hosted sink may cause before faults end. A run is too dear to wait for more. */
#define HOST_RESTARTS_BEFORE_HEAL 6u

/* The size of the input of a world's job. */
uint32_t host_record_count(const struct world *world);

/* Whether its scenario sets engine.failovers. */
bool host_has_failovers(const struct world *world);

/* Crash all operators at this time, or now if it has passed, because they share the process of one that
 * has crashed. */
void host_end_process(struct world *world, nanos at);

/* An operator is named by the sink_env that its init was given. */

/* The context of the job's hooks. */
void *host_context(const struct sink_env *env);

const struct job_config *host_job(const struct sink_env *env);

/* The start of the job that it belongs to, from 1. Unlike attempt numbers, these never repeat. */
uint32_t host_deployment(const struct sink_env *env);

/* Whether it has been replaced, and still runs. */
bool host_is_zombie(const struct sink_env *env);

/* The checkpoint that it is restored from, as the sink numbers it; 0 if there is none. */
uint64_t host_restored(const struct sink_env *env);

/* Whether a failure that it reports now restarts the job or its region. Flink only logs the failure of
 * a task that is cancelled or already given up, but fails one whose `close` throws after a normal end. */
bool host_failure_restarts(const struct sink_env *env);

/* How far the wall clock of the operators' process is ahead of true time, in ns. They share that of
 * the first subtask. */
int64_t host_clock_error(const struct sink_env *env);

/* The numbers of the last checkpoint that has begun, and of the last that has completed; 0 if none has. */
uint32_t host_last_begun(const struct sink_env *env);
uint32_t host_last_completed(const struct sink_env *env);

/* Note in the journal that the user's own settings break a condition. The text names them. */
void host_note_broken_condition(const struct sink_env *env, const char *text);

/* Give it a MORE event at a time that is not before now. False if one is on its way already. */
bool host_wake(const struct sink_env *env, nanos at);

/* Note in the journal that a method of the sink is called. The text is for traces. */
void host_note_call(const struct sink_env *env, const char *call);
void host_note_call_of(const struct sink_env *env, enum host_call kind, const char *call);

/* Attach text, such as a stack trace, to the failure that it reports in this step. Borrowed until then.
 * Failures with the same `kind` are one failure that recurs; it becomes `b` of the journal's entry. */
void host_attach(const struct sink_env *env, struct bytes details, uint64_t kind);

#endif
