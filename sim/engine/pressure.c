#include "sim/engine/pressure.h"

#include "sinks/base/digest.h"

#define SCALE_CERTAIN UINT16_MAX
#define STREAM        UINT64_C(0x70726573)

static uint32_t random_below(const struct world *world, uint32_t draw, uint32_t bound)
{
    return (uint32_t)(digest_fold(digest_mix(world->choice->identity ^ STREAM), draw) >> 32) %
           bound;
}

static uint32_t crashes_fired(const struct world *world)
{
    return (uint32_t)world->fault->fired[FAULT_CRASH] + world->fault->fired[FAULT_ZOMBIE];
}

static uint32_t barriers_seen(const struct world *world)
{
    return world->kind_counts[HOST_BARRIER] + world->kind_counts[HOST_INPUT_ENDED];
}

/* Two crashes in three fall between a barrier and the end of its commit. Half of those that follow
 * another fall into its recovery. */
static void plan(struct pressure *pressure, const struct world *world)
{
    static const uint32_t spans[] = {4, 12, 12, 30};
    const uint32_t crashes = crashes_fired(world);
    const uint32_t first = FAULT_KIND_COUNT + 8 * crashes;
    const bool is_in_recovery = crashes > 0 && random_below(world, first, 2) == 0;
    const uint32_t records =
        1 + random_below(world,
                         first + 1,
                         crashes > 0 ? pressure->record_count / 2 + 1 : pressure->record_count);
    const uint32_t span = spans[random_below(world, first + 2, ARRAY_COUNT(spans))];
    pressure->crashes = crashes;
    pressure->after_records = world->kind_counts[HOST_RECORD] + (is_in_recovery ? 0 : records);
    pressure->after_barriers = UINT32_MAX;
    pressure->after_events = random_below(world, first + 3, is_in_recovery ? 2 * span : span);
    pressure->awaits_barrier = !is_in_recovery && random_below(world, first + 4, 3) != 0;
    pressure->prefers_zombie = random_below(world, first + 5, 2) == 0;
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

static bool is_due(struct pressure *pressure, const struct world *world)
{
    if (world->kind_counts[HOST_RECORD] < pressure->after_records) {
        return false;
    }
    if (pressure->after_barriers == UINT32_MAX) {
        pressure->after_barriers = barriers_seen(world);
    }
    if (pressure->awaits_barrier && barriers_seen(world) == pressure->after_barriers) {
        return false;
    }
    if (pressure->after_events > 0) {
        pressure->after_events--;
        return false;
    }
    return true;
}

void pressure_update(struct pressure *pressure, struct world *world)
{
    if (crashes_fired(world) != pressure->crashes) {
        plan(pressure, world);
    }
    const uint16_t scale = is_due(pressure, world) ? SCALE_CERTAIN : 0;
    choice_set_scale(world->choice, FAULT_ZOMBIE, scale);
    choice_set_scale(world->choice, FAULT_CRASH, pressure->prefers_zombie ? scale / 8 : scale);
}
