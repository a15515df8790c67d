/* A run that only finds out what a hosted sink accepts. */
#ifndef SIM_CHECK_TRIAL_RUN_TRIAL_RUN_H
#define SIM_CHECK_TRIAL_RUN_TRIAL_RUN_H

#include "scenarios/read/load/scenario.h"
#include "sim/sweep/hosted.h"

/* Whether the job finishes without a violation when there are no faults. Nothing of it is reported. */
bool trial_run_passes(struct hosted *hosted, const struct scenario *scenario);

#endif
