/* What the trial runs of a whole Flink job add to those of any worker. The functions do nothing for others. */
#ifndef SIM_WORKER_LEARNING_JOB_TRIAL_H
#define SIM_WORKER_LEARNING_JOB_TRIAL_H

#include "sim/worker/learning/state.h"

/* Before the first trial of some samples. */
void job_trial_begin(const struct learning *learning);

/* While the world of a trial still exists. */
void job_trial_see_commits(struct learning *learning, const struct world *world);

/* After each trial. The first prints what the graph shows. True if the trial must be repeated, since the job
 * may need more time. */
bool job_trial_observe(struct learning *learning);

/* After the last trial: later runs need wait only as long as that one has shown. */
void job_trial_settle(struct learning *learning);

/* Why the launcher has refused the job, or NULL. */
const char *job_trial_refusal(const struct learning *learning);

/* Once the worker has its type: put the cautions into the report. */
void job_trial_announce(const struct learning *learning);

#endif
