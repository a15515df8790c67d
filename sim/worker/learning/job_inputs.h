/* What the trial runs of a whole Flink job have shown about its time, its sinks and its settings. */
#ifndef SIM_WORKER_LEARNING_JOB_INPUTS_H
#define SIM_WORKER_LEARNING_JOB_INPUTS_H

#include "sim/worker/learning/state.h"

/* Call after each trial. */
void job_inputs_settle(const struct learning *learning);

void job_inputs_announce(const struct learning *learning);

/* Call after the last run without faults. From then on, a conflict of the job's settings fails each run. */
void job_inputs_judge_settings(const struct learning *learning);

#endif
