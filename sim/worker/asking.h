/* The questions that the end of a worker's run raises, and the triggers of all that the run has raised.
 *
 * A question's trigger says what happened to its message. There are few of them, so that an answer does not depend on
 * the seeds. Yet "a redelivery may change this field" does not answer whether a failed look-up may. */
#ifndef SIM_WORKER_ASKING_H
#define SIM_WORKER_ASKING_H

#include "sim/worker/instance.h"

#define TRIGGER_MALFORMED  "malformed"
#define TRIGGER_REDELIVERY "redelivery"

/* For a run without findings: ask about messages that still wait, and show the trial run's questions. */
void worker_ask_at_end(struct worker *worker);

/* Whether the check still wants the present run to ask this about that message. */
bool worker_asking_is_open(const struct worker *worker, const char *id, record_id record);

/* Give each question of the present run its trigger, unless it has its own. */
void worker_asking_finish(struct worker *worker);

#endif
