/* Which subscriptions or topics get a worker's messages, and how the worker takes them. */
#ifndef SIM_WORKER_LEARNING_SOURCE_H
#define SIM_WORKER_LEARNING_SOURCE_H

#include "sim/worker/learning/refusal.h"

/* Take what the flags and the samples declare. Returns NULL, or the problem. */
const char *source_declare(struct learning *learning);

/* Tell the feed the sources that the samples and the first rows name now. False if they are too many. */
bool source_list(const struct learning *learning);

/* Keep what a trial run showed. */
void source_observe(struct learning *learning, const struct world *world);

/* True if the trial must be repeated, since the worker reads only what is there when it starts. */
bool source_try_backlog(struct learning *learning);

/* Why it is not known which source to feed; and why the fed one gives no verdict. */
struct obstacle source_choice_obstacle(const struct learning *learning);
struct obstacle source_release_obstacle(const struct learning *learning);

/* From now on, feed only the source of the last trial. */
void source_settle(const struct learning *learning);

#endif
