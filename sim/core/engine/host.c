#include "sim/core/engine/host.h"

#include "sim/core/engine/engine.h"

struct half *half_of(const struct sink_env *env)
{
    /* NOLINTNEXTLINE(performance-no-int-to-ptr): the engine owns the half that it lent as const */
    return (struct half *)((uintptr_t)env - offsetof(struct half, env));
}

uint32_t host_record_count(const struct world *world)
{
    const struct job *job = world->fault->moment_context;
    return job->config->log->record_count;
}

bool host_has_failovers(const struct world *world)
{
    const struct job *job = world->fault->moment_context;
    return job->config->failovers > 0;
}

void host_end_process(struct world *world, nanos at)
{
    struct job *job = world->fault->moment_context;
    const nanos due = at > world_now(world) ? at : world_now(world);
    (void)job_schedule(job, job->coordinator_node, ENGINE_PROCESS_END, due, 0, 0);
}

void *host_context(const struct sink_env *env)
{
    return half_of(env)->job->config->host_or_null->context;
}

const struct job_config *host_job(const struct sink_env *env)
{
    return half_of(env)->job->config;
}

bool host_is_zombie(const struct sink_env *env)
{
    return half_of(env)->zombie;
}

uint32_t host_deployment(const struct sink_env *env)
{
    return half_of(env)->attempt;
}

uint64_t host_restored(const struct sink_env *env)
{
    const struct half *half = half_of(env);
    const uint32_t restored = half->region->restored;
    return restored == half->job->discarded ? 0 : half_shown(half, restored);
}

bool host_failure_restarts(const struct sink_env *env)
{
    const struct half *half = half_of(env);
    return !half->zombie && half->attempt == half->region->attempt &&
           (half->job->finished || region_is_live(half->region, half->job));
}

int64_t host_clock_error(const struct sink_env *env)
{
    const struct job *job = half_of(env)->job;
    const nanos now = world_now(job->world);
    return (int64_t)clock_wall(&job->world->nodes[job->task_nodes[0]].clock, now) -
           (int64_t)clock_true_wall(now);
}

uint32_t host_last_begun(const struct sink_env *env)
{
    return half_of(env)->job->store->checkpoint_count;
}

uint32_t host_last_completed(const struct sink_env *env)
{
    return half_of(env)->job->store->latest_completed;
}

void host_note_broken_condition(const struct sink_env *env, const char *text)
{
    struct half *half = half_of(env);
    job_note(
        half->job,
        (struct journal_entry){.kind = HOST_CONTRACT,
                               .code = CONTRACT_CONDITION_BROKEN,
                               .lane = half->acting,
                               .attempt = half->attempt,
                               .resource = world_resource(half->job->world, bytes_of_text(text))});
}

bool host_wake(const struct sink_env *env, nanos at)
{
    struct half *half = half_of(env);
    if (half->gone || half->more != SCHED_NONE) {
        return false;
    }
    half->more = job_schedule(half->job, half->node, ENGINE_MORE, at, half->number, 0);
    return true;
}

void host_note_call(const struct sink_env *env, const char *call)
{
    host_note_call_of(env, HOST_CALL_OTHER, call);
}

void host_note_call_of(const struct sink_env *env, enum host_call kind, const char *call)
{
    struct half *half = half_of(env);
    WORLD_DETAIL(half->job->world, .text = bytes_of_text(call));
    job_note(half->job,
             (struct journal_entry){.kind = HOST_CALL,
                                    .code = (uint8_t)kind,
                                    .lane = half->acting,
                                    .attempt = half->attempt});
}

void host_attach(const struct sink_env *env, struct bytes details, uint64_t kind)
{
    half_of(env)->job->failure_details = details;
    half_of(env)->job->failure_kind = kind;
}
