#include "sim/core/engine/upgrade.h"

#include "sim/core/engine/engine.h"

/* Outcomes of engine.upgrade. */
enum {
    UPGRADE_AT_SAVEPOINT = 0,
    UPGRADE_AFTER_CHECKPOINT,
    UPGRADE_BEFORE_CHECKPOINT,
    UPGRADE_LATER,
};

void upgrade_plan(struct world *world, uint32_t count)
{
    struct job *job = world->fault->moment_context;
    job->upgrade.planned = job_is_batch(job) || job_is_regional(job) ? 0 : count;
}

uint32_t upgrade_count(const struct sink_env *env)
{
    return half_of(env)->job->upgrade.count;
}

static bool is_finalised(const struct journal *journal, const struct stored_request *request)
{
    for (uint32_t position = journal->count; position > journal_first(journal); position--) {
        const struct journal_entry *entry = journal_at(journal, position - 1);
        if (entry->kind == HOST_FINALISED && entry->identity == request->identity) {
            return true;
        }
    }
    return false;
}

struct upgrade_state upgrade_restored(const struct sink_env *env)
{
    const struct half *half = half_of(env);
    const struct stored_checkpoint *stored = store_get(half->job->store, half->region->restored);
    struct upgrade_state state = {.has_pieces = stored->piece_count > 0,
                                  .is_savepoint = stored->kind != STORE_CHECKPOINT};
    for (uint32_t i = 0; i < stored->collection_count; i++) {
        const struct stored_collection *collection = &stored->collections[i];
        state.has_committables |= collection->request_count > 0;
        for (uint32_t k = 0; !state.has_pending && k < collection->request_count; k++) {
            state.has_pending = !is_finalised(half->job->world->journal, collection->requests[k]);
        }
    }
    return state;
}

static bool is_wanted(const struct job *job)
{
    return job->upgrade.count < job->upgrade.planned && job_zombies(job) == 0;
}

bool upgrade_stops_job(struct job *job)
{
    struct upgrade *upgrade = &job->upgrade;
    if (!is_wanted(job) || job->healed || upgrade->crash_after != 0) {
        return false;
    }
    const uint32_t latest = job->store->latest_completed;
    const uint32_t wanted = 1u << UPGRADE_AT_SAVEPOINT | 1u << UPGRADE_AFTER_CHECKPOINT |
                            (latest > upgrade->since ? 1u << UPGRADE_BEFORE_CHECKPOINT : 0) |
                            (job->emitted_left > 0 ? 1u << UPGRADE_LATER : 0);
    const uint32_t pick =
        engine_pick(job, ENGINE_SITE_UPGRADE, lane_make(LANE_COORDINATOR, 0), wanted);
    if (pick == UPGRADE_AFTER_CHECKPOINT || pick == UPGRADE_BEFORE_CHECKPOINT) {
        upgrade->crash_after =
            pick == UPGRADE_BEFORE_CHECKPOINT ? latest : job->store->checkpoint_count + 1;
    }
    return pick == UPGRADE_AT_SAVEPOINT;
}

void upgrade_at_restart(struct job *job)
{
    struct upgrade *upgrade = &job->upgrade;
    upgrade->crash_after = 0;
    if (is_wanted(job) && job->restored > upgrade->since && job->restored != job->discarded) {
        upgrade->count++;
        upgrade->since = job->store->checkpoint_count;
        restart_submit(job);
    }
}
