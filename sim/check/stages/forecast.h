/* How long the runs that a check has left will take. The runs of each stage have their own cost. */
#ifndef SIM_CHECK_STAGES_FORECAST_H
#define SIM_CHECK_STAGES_FORECAST_H

#include <stddef.h>
#include <stdint.h>

struct forecast_stage {
    uint64_t runs;
    uint64_t runs_left;
    /* Of the recent turns. Older ones fade, because a runtime warms up. */
    uint64_t timed_runs;
    uint64_t timed_ms;
};

struct forecast_turn {
    uint64_t runs;
    uint64_t ms;
};

void forecast_add(struct forecast_stage *stage, struct forecast_turn turn);

/* A stage that has not run is taken to cost the mean of the others. 0 if none has. */
uint64_t forecast_ms_left(const struct forecast_stage *stages, size_t count);

/* How many runs of the stage fit into this time; UINT64_MAX if that is not known yet. */
uint64_t forecast_runs_within(const struct forecast_stage *stage, uint64_t ms);

#endif
