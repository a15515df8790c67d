/* Runs of a worker without faults, before it has a destination. */
#ifndef SIM_WORKER_LEARNING_TRIAL_H
#define SIM_WORKER_LEARNING_TRIAL_H

#include "sim/worker/learning/state.h"

#define TRIAL_ROWS_MAX 10007u /* the largest batch that is filled */

/* A scenario for the worker, from valid JSON. The caller destroys it. */
struct scenario *trial_parse(const struct learning *learning, const char *json);

/* Describe the worker as a sink that writes to this service. Returns NULL, or the problem. */
const char *trial_make_type(const struct learning *learning, const struct served_service *served);

/* Run the worker until its tables exist and its batch fills, and keep what the last run showed. */
void trial_learn(struct learning *learning);

/* After a trial in which the worker failed at every start: whether it finishes messages that come one at
 * a time. If so, its samples and surroundings are not the cause. */
bool trial_passes_one_at_a_time(struct learning *learning);

/* Whether so many messages fit into a run. */
bool trial_can_feed(const struct learning *learning, uint32_t rows);

/* Whether the check was interrupted, or the worker cannot be run. */
bool trial_must_stop(const struct learning *learning);

#endif
