/* Puts the tables, rows and objects of --setup into the models of a run. */
#ifndef SIM_WORKER_SURROUNDINGS_STARTING_STATE_H
#define SIM_WORKER_SURROUNDINGS_STARTING_STATE_H

#include "scenarios/read/workers/descriptions/setup_file.h"
#include "sim/core/world.h"

struct starting_problem {
    const char *text_or_null; /* the place of the first entry that a model refused, and why */
    enum setup_kind kind;     /* of that entry */
};

struct starting_problem
starting_state_create(const struct setup_file *setup, struct world *world, struct text_pool *texts);

/* Run CREATE and INSERT statements in PostgreSQL's model. Returns NULL, or the error. */
const char *starting_state_run_sql(struct world *world, struct text_pool *texts, struct bytes sql);

#endif
