#include "sim/check/stages/forecast.h"

void forecast_add(struct forecast_stage *stage, struct forecast_turn turn)
{
    const uint64_t kept_runs = stage->timed_runs - stage->timed_runs / 3;
    const uint64_t kept_ms = kept_runs == 0 ? 0 : stage->timed_ms * kept_runs / stage->timed_runs;
    stage->runs += turn.runs;
    stage->timed_runs = kept_runs + turn.runs;
    stage->timed_ms = kept_ms + turn.ms;
}

uint64_t forecast_ms_left(const struct forecast_stage *stages, size_t count)
{
    struct forecast_stage all = {0};
    for (size_t i = 0; i < count; i++) {
        all.timed_runs += stages[i].timed_runs;
        all.timed_ms += stages[i].timed_ms;
    }
    uint64_t ms = 0;
    for (size_t i = 0; i < count && all.timed_runs > 0; i++) {
        const struct forecast_stage *timed = stages[i].timed_runs > 0 ? &stages[i] : &all;
        ms += stages[i].runs_left * timed->timed_ms / timed->timed_runs;
    }
    return ms;
}

uint64_t forecast_runs_within(const struct forecast_stage *stage, uint64_t ms)
{
    return stage->timed_ms == 0 ? UINT64_MAX : ms * stage->timed_runs / stage->timed_ms;
}
