#include "sim/hosted/observers/leaks.h"

#include "sim/hosted/attempts/driver.h"
#include "sim/os/files.h"

/* Work may pile up during a fault, and an operator that crashes need not free anything. */
void leaks_prepare(struct hosted *hosted)
{
    struct leaks *leaks = hosted->leaks;
    const uint32_t *counts = hosted->run.world->kind_counts;
    const bool fails_over = host_has_failovers(hosted->run.world);
    const uint32_t now = fails_over
                             ? counts[HOST_JOB_STARTED]
                             : counts[HOST_CHECKPOINT_COMPLETED] + counts[HOST_OFFSET_COMMIT];
    const uint32_t disturbances = fails_over ? counts[HOST_CRASHED] + counts[HOST_ZOMBIE]
                                             : counts[HOST_INJECTED] + counts[HOST_JOB_STOPPED];
    if (disturbances != leaks->disturbances) {
        *leaks = (struct leaks){.disturbances = disturbances, .counted_at = now};
    }
    const uint32_t interval = fails_over ? LEAKS_FAILOVER_INTERVAL : LEAKS_CHECKPOINT_INTERVAL;
    /* If the last count was a pause, the few that still fit into the run tell a leak from a pool. */
    const bool is_undecided = leaks->threads.length > LEAKS_RISES;
    if ((leaks->threads.has_levelled && leaks->descriptors.has_levelled) || leaks->is_found ||
        now - leaks->counted_at < (is_undecided ? interval / 4 : interval)) {
        return;
    }
    leaks->counted_at = now;
    if (hosted->shared.has_census) {
        hosted_say(hosted, json_pack("{s:s}", "op", "census"));
    } else {
        leaks_count(hosted, 0, (struct bytes){0});
    }
}

/* Libraries keep some threads from run to run, so the counts themselves stay out of the journal. */
static void extend(struct hosted *hosted,
                   struct leak_trend *trend,
                   int64_t count,
                   enum contract_rule rule,
                   struct bytes names)
{
    struct world *world = hosted->run.world;
    const bool fails_over = host_has_failovers(world);
    const uint32_t rises = trend->length < LEAKS_RISES ? trend->length : LEAKS_RISES;
    leak_trend_add(trend, count);
    if (leak_trend_is_leak(trend) || (fails_over && leak_trend_is_steep(trend))) {
        hosted->leaks->is_found = true;
        const uint64_t interval = fails_over ? LEAKS_FAILOVER_INTERVAL : LEAKS_CHECKPOINT_INTERVAL;
        WORLD_DETAIL(world, .text = names);
        world_note(
            world,
            (struct journal_entry){.kind = HOST_CONTRACT,
                                   .code = (uint8_t)rule,
                                   .lane = lane_make(LANE_RUN, 0),
                                   .a = rises * interval,
                                   .b = fails_over ? HOST_JOB_STARTED : HOST_CHECKPOINT_COMPLETED});
    }
}

void leaks_count(struct hosted *hosted, int64_t spare_threads, struct bytes growing)
{
    struct leaks *leaks = hosted->leaks;
    const char *folder = text_format(&hosted->scratch, "/proc/%d/fd", (int)hosted->child.tree.root);
    const char *const *names = NULL;
    const int64_t descriptors = (int64_t)folder_names(&hosted->scratch, folder, &names);
    const int64_t threads = hosted->child.tree.idle.thread_count - spare_threads;
    extend(hosted, &leaks->threads, threads, CONTRACT_THREAD_GROWTH, growing);
    extend(hosted, &leaks->descriptors, descriptors, CONTRACT_CONNECTION_GROWTH, (struct bytes){0});
}
