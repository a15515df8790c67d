#include "sim/core/engine/pressure.h"

#include "sinks/base/digest.h"

#define SCALE_CERTAIN      UINT16_MAX
#define STREAM             UINT64_C(0x70726573)
#define AIM_DRAWS          1000u /* beyond those of the crashes */
#define REQUESTS_PER_FAULT 16u   /* about, at the listed weights */
#define AIM_ONE_IN         3u
#define AIM_FROM_SEED      10u /* the first seeds find the bugs that need no aim */

static uint32_t random_below(const struct world *world, uint32_t draw, uint32_t bound)
{
    return (uint32_t)(digest_fold(digest_mix(world->choice->identity ^ STREAM), draw) >> 32) %
           bound;
}

static uint32_t crashes_fired(const struct world *world)
{
    return (uint32_t)world->fault->fired[FAULT_CRASH] + world->fault->fired[FAULT_ZOMBIE];
}

static uint32_t milestones_seen(const struct pressure *pressure, const struct world *world)
{
    const uint32_t *counts = world->kind_counts;
    if (pressure->awaits == AWAITS_COMMIT) {
        return world->committer_requests + counts[HOST_INPUT_ENDED];
    }
    return counts[HOST_ACKNOWLEDGED] + counts[HOST_OFFSET_COMMIT] + counts[HOST_FLINK_JOB] +
           (pressure->awaits == AWAITS_CHECKPOINT
                ? counts[HOST_CHECKPOINT_COMPLETED]
                : counts[HOST_BARRIER] + counts[HOST_INPUT_ENDED]);
}

/* A crash falls anywhere, or between a barrier and the end of its commit, or just after a checkpoint
 * that leaves input to read. Half of those that follow another fall into its recovery. */
static void plan(struct pressure *pressure, const struct world *world)
{
    static const uint32_t spans[] = {4, 10, 10, 24};
    static const enum pressure_awaits milestones[] = {
        AWAITS_NOTHING, AWAITS_BARRIER, AWAITS_BARRIER, AWAITS_CHECKPOINT};
    const uint32_t crashes = crashes_fired(world);
    const uint32_t first = FAULT_KIND_COUNT + 8 * crashes;
    const bool is_in_recovery = crashes > 0 && random_below(world, first, 2) == 0;
    const bool may_be_zombie =
        fault_is_open(world->fault, FAULT_ZOMBIE) && !fault_is_open(world->fault, FAULT_CRASH);
    pressure->crashes = crashes;
    pressure->prefers_zombie = random_below(world, first + 1, 2) == 0;
    pressure->awaits = is_in_recovery
                           ? AWAITS_NOTHING
                           : milestones[random_below(world, first + 2, ARRAY_COUNT(milestones))];
    if (!is_in_recovery && (may_be_zombie || pressure->prefers_zombie) &&
        random_below(world, first + 3, 3) == 0) {
        pressure->awaits = AWAITS_CHECKPOINT;
    }
    const bool is_early = crashes > 0 || pressure->awaits == AWAITS_CHECKPOINT;
    const uint32_t records =
        1 + random_below(world,
                         first + 4,
                         is_early ? pressure->record_count / 3 + 1 : pressure->record_count);
    const uint32_t span = pressure->awaits == AWAITS_CHECKPOINT
                              ? 3
                              : spans[random_below(world, first + 5, ARRAY_COUNT(spans))];
    pressure->after_records = world->kind_counts[HOST_RECORD] + (is_in_recovery ? 0 : records);
    pressure->after_milestones = UINT32_MAX;
    pressure->after_events = random_below(world, first + 6, is_in_recovery ? 2 * span : span);
}

void pressure_init(struct pressure *pressure, struct world *world, uint32_t record_count)
{
    *pressure = (struct pressure){.record_count = record_count > 0 ? record_count : 1};
    for (uint32_t kind = FAULT_NONE + 1; kind < FAULT_KIND_COUNT; kind++) {
        const uint16_t scale = choice_scale(world->choice, kind);
        const bool is_on = scale != 0 || kind == FAULT_RESTORE || random_below(world, kind, 2) == 0;
        if (is_on && scale < CHOICE_SCALE_LISTED) {
            choice_set_scale(world->choice, kind, CHOICE_SCALE_LISTED);
        }
    }
    plan(pressure, world);
}

void pressure_aim_at_commits(struct pressure *pressure, const struct world *world)
{
    static const uint32_t spans[] = {2, 12, 48};
    if (world->choice->identity < AIM_FROM_SEED ||
        random_below(world, AIM_DRAWS, AIM_ONE_IN) != 0) {
        return;
    }
    const uint32_t span = spans[random_below(world, AIM_DRAWS + 2, ARRAY_COUNT(spans))];
    pressure->aims_at_commits = true;
    pressure->awaits = AWAITS_COMMIT;
    pressure->after_events = random_below(world, AIM_DRAWS + 3, span);
}

static bool is_due(struct pressure *pressure, const struct world *world)
{
    if (world->kind_counts[HOST_RECORD] < pressure->after_records) {
        return false;
    }
    if (pressure->after_milestones == UINT32_MAX) {
        pressure->after_milestones = milestones_seen(pressure, world);
    }
    if (pressure->awaits != AWAITS_NOTHING &&
        milestones_seen(pressure, world) == pressure->after_milestones) {
        return false;
    }
    if (pressure->after_events > 0) {
        pressure->after_events--;
        return false;
    }
    return true;
}

/* A commit may take one request or fifty. The first shows how many, and each later one gets about one
 * fault, anywhere in it. */
static void weigh_requests(struct pressure *pressure, struct world *world)
{
    const uint32_t *counts = world->kind_counts;
    if (pressure->commit_scale == 0 &&
        (counts[HOST_CHECKPOINT_COMPLETED] > 1 || counts[HOST_INPUT_ENDED] > 0)) {
        const uint32_t scale =
            CHOICE_SCALE_LISTED * REQUESTS_PER_FAULT / (world->committer_requests + 1);
        pressure->commit_scale = (uint16_t)(scale + 1);
    }
    for (uint32_t kind = FAULT_REQUEST_LOST; kind <= FAULT_STREAM_CUT; kind++) {
        choice_set_scale(
            world->choice, kind, world->is_committers_turn ? pressure->commit_scale : 0);
    }
}

void pressure_update(struct pressure *pressure, struct world *world)
{
    if (crashes_fired(world) != pressure->crashes) {
        plan(pressure, world);
    }
    const uint16_t scale = is_due(pressure, world) ? SCALE_CERTAIN : 0;
    if (pressure->aims_at_commits) {
        weigh_requests(pressure, world);
    }
    choice_set_scale(world->choice, FAULT_ZOMBIE, scale);
    choice_set_scale(world->choice, FAULT_CRASH, pressure->prefers_zombie ? scale / 8 : scale);
}
