/* What a refusal tells of a trial: its exit, its refused requests, the hosts that it missed, and its errors. */
#ifndef SIM_WORKER_LEARNING_EVIDENCE_H
#define SIM_WORKER_LEARNING_EVIDENCE_H

#include "reports/story/journal/transcript.h"
#include "sim/worker/learning/state.h"

/* After each trial: make it `furthest`, unless an earlier one got further. */
void evidence_keep(struct learning *learning, const struct traced_run *run);

#endif
