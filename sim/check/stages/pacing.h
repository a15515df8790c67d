/* When a check ends before its budget of runs does, and how long it will still take.
 *
 * A check that fails ends once its runs have shown nothing new for a while. That is counted in runs, so it
 * is the same on every machine. Only --time-limit and the progress line use the clock. */
#ifndef SIM_CHECK_STAGES_PACING_H
#define SIM_CHECK_STAGES_PACING_H

#include "sim/check/stages/forecast.h"
#include "sim/check/stages/stage.h"

#define PACING_RUNS_OF_WINDOW 8u /* roughly */

/* Of two that have done equal work, the earlier goes first. */
enum source_kind {
    SOURCE_CHECKLIST = 0,
    SOURCE_SEEDS,
    SOURCE_WINDOWS,
    SOURCE_COUNT,
};

struct pacing {
    /* Set before pacing_init. */
    struct stages *stages;
    uint64_t patience; /* in runs, and also the seeds that run in any case; 0: no early end */
    /* The caller keeps runs_left current. */
    struct forecast_stage sources[SOURCE_COUNT];
    /* Private. */
    uint64_t runs_end_ms; /* 0: no time limit */
    uint64_t news;
    uint64_t runs_at_news;
};

void pacing_init(struct pacing *pacing);

void pacing_add_turn(struct pacing *pacing, enum source_kind kind, struct forecast_turn turn);

/* Whether the check fails, and further cells and seeds are unlikely to add to that. */
bool pacing_has_enough(const struct pacing *pacing);

/* What the time limit leaves for runs; UINT64_MAX without one. */
uint64_t pacing_ms_left(const struct pacing *pacing);

/* Shorten a turn so that the other stages still get theirs. */
uint32_t pacing_fit_turn(const struct pacing *pacing, enum source_kind kind, uint32_t runs);

/* Give the progress line the forecast. */
void pacing_show(const struct pacing *pacing);

/* At the end: what did not run, and why; NULL unless this module is the reason. */
const char *pacing_left_out(const struct pacing *pacing);

#endif
