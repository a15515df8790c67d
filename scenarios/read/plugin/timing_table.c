#include "scenarios/read/plugin/timing_table.h"

const char *timing_fault_of(const struct sink_timing *timing, size_t option_count)
{
    if (timing->name == NULL || timing->clause == NULL || timing->sentence == NULL) {
        return "a name, clause or sentence is missing";
    }
    if (timing->left[0].fact == SINK_TIMING_NONE || timing->right[0].fact == SINK_TIMING_NONE) {
        return "a side is empty";
    }
    for (uint32_t i = 0; i < 2 * SINK_TIMING_SIDE_MAX; i++) {
        const struct sink_timing_term *term =
            i < SINK_TIMING_SIDE_MAX ? &timing->left[i] : &timing->right[i - SINK_TIMING_SIDE_MAX];
        if (term->fact >= SINK_TIMING_FACT_COUNT) {
            return "a fact that does not exist";
        }
        if (term->fact == SINK_TIMING_OPTION && term->key == NULL && term->option >= option_count) {
            return "an option that does not exist";
        }
    }
    return NULL;
}
