#include "sim/serve/explore.h"

/* A client that stops at one position has not met the later ones, which then get another run. So do
 * those of a late write, of which a run has only one. */
static bool try_pair(const struct fault_pair *pair, void *context, explore_run *run)
{
    struct fault_trial trial = {pair->point,
                                pair->name,
                                pair->learned,
                                TRIAL_FIRST | TRIAL_MIDDLE | TRIAL_LAST |
                                    (pair->learned.near_end > 0 ? TRIAL_END : 0)};
    for (;;) {
        const struct trial_result result = run(context, &trial);
        trial.positions &= (uint8_t)~result.positions_hit;
        const bool left_some_out = result.has_stopped || pair->family == FAMILY_LATE;
        if (result.ends_search || !left_some_out || result.positions_hit == 0 ||
            trial.positions == 0) {
            return !result.ends_search;
        }
    }
}

void explore(const struct coverage *coverage, void *context, explore_run *run)
{
    bool goes_on = !run(context, &(struct fault_trial){0}).ends_search;
    /* Faults lead to further methods, such as those of recovery, which a single fault cannot reach. */
    const uint32_t count = BUFFER_COUNT(&coverage->pairs, struct fault_pair);
    for (uint32_t round = 0; round < 2 * FAMILY_COUNT; round++) {
        for (uint32_t i = 0; goes_on && i < count; i++) {
            const struct fault_pair pair = *BUFFER_AT(&coverage->pairs, struct fault_pair, i);
            if (pair.family == round % FAMILY_COUNT && pair.is_write == (round < FAMILY_COUNT) &&
                pair.obstacle == OBSTACLE_NONE) {
                goes_on = try_pair(&pair, context, run);
            }
        }
    }
}
