/* A worker first connects to its source, when it has nothing to lose. The connections and tokens that it
 * needs once messages have arrived are therefore calls of their own, with their own cells. */
#ifndef SIM_CORE_LINK_LATER_STEPS_H
#define SIM_CORE_LINK_LATER_STEPS_H

#include "sim/core/link/failure.h"

/* Like failure_draw_step. */
const struct failure *failure_draw_later_step(struct world *world, struct failure_step step);

/* The steps of its source, and of the services around it, are such calls too. Their table has this
 * destination. */
#define FAILURE_SOURCE "source"

struct source_step {
    const char *name; /* static; as in the entries of that table */
    lane sender;
    uint16_t attempt;
    nanos now;        /* of the worker, which may be ahead of the world */
    record_id copied; /* by an aborted transaction, if that is the failure; otherwise 0 */
};

/* Draw whether it fails, and journal that. A model may call this while it handles a request. */
const struct failure *failure_draw_at_source(struct world *world, struct source_step step);

/* It outlasts the usual timeouts of clients and of Flink's async I/O. */
#define LOOK_UP_DELAY SECONDS(75)

/* Journal that a look-up at this step takes so long; with 0, that the schema registry is unavailable. */
void failure_note_look_up(struct world *world, struct source_step step, nanos delay);
bool failure_is_of_look_up(const struct journal_entry *entry);

bool failure_is_later_step(const struct failure_call *call);

#endif
