/* Why a trial run allows no verdict, and what the user can do about it. */
#ifndef SIM_WORKER_LEARNING_REFUSAL_H
#define SIM_WORKER_LEARNING_REFUSAL_H

#include "sim/worker/learning/state.h"

/* What the last trial ran into; `what_or_null` is NULL if nothing. */
struct obstacle refusal_obstacle(const struct learning *learning);

/* The message for the user. The obstacle is that of the last trial, but an earlier one may have got further. */
const char *refusal_explain(struct learning *learning, struct obstacle obstacle);

/* Save the whole output behind that message. Returns a line to add to it, or "". */
const char *refusal_save_output(const struct learning *learning);

#endif
