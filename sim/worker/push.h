/* A push subscription or a queue as the source of a worker that listens on a port, such as a Cloud Run
 * service or a function. This file finds the port and spreads the requests of push_queue.h over the instances.
 * An instance gets more concurrent requests as they succeed, and no new ones after SIGTERM.
 *
 * Not modelled: redirects, Retry-After, and the throttling of an idle instance's processor.
 *
 * - An instance gets at most eight requests at once. While no instance listens, messages wait and
 *   use no attempts; the windows account for those.
 * - A task follows up to five redirects on its own host. Any other redirect counts as a failure.
 * - With status 429 or 503, a `Retry-After` in seconds lengthens a task's backoff, up to an hour.
 *   The windows do not count on it.
 * - In real time, the backoff of a push or task is at most 4 s, and a queue's rate is not limited. */
#ifndef SIM_WORKER_PUSH_H
#define SIM_WORKER_PUSH_H

#include "sim/core/engine/feed.h"
#include "sim/worker/history.h"
#include "sim/worker/program.h"
#include "sim/worker/surroundings/surroundings.h"

/* It lasts for all runs. The first finds out whether the worker is an endpoint, and on which port. */
struct push;
struct push *push_create(const struct worker_command *command,
                         struct surroundings *surroundings,
                         struct worker_history *history);
void push_destroy(struct push *push);
/* Let the next run find that out again. */
void push_forget_port(struct push *push);
void push_begin_run(struct push *push, struct world *world);

/* An attempt of the instance `env->subtask` begins, gets SIGTERM, or is gone. */
void push_add(struct push *push, const struct sink_env *env, int network, nanos now);
void push_drain(struct push *push, const struct sink_env *env);
void push_drop(struct push *push, const struct sink_env *env);

/* Move bytes between two rounds of the process. True if any moved. */
bool push_exchange(struct push *push, const struct sink_env *env);

/* When the instance needs push_step, which is called in its step and says whether the process must run. */
nanos push_due(const struct push *push, const struct sink_env *env);
bool push_step(struct push *push, const struct sink_env *env, nanos now);

uint32_t push_dead_letter_count(const struct push *push);

/* If the last run's endpoint acknowledged nothing: what it responded, as a clause. Otherwise NULL. */
const char *push_refusal(const struct push *push, struct text_pool *texts);

#endif
