/* Finds the writes to tables of a worker's schema that are in its code, but that no sample has led it to. Nothing is
 * judged of those.
 *
 * A schema may have the tables of other programs too, so a table that the code does not name raises no question. */
#ifndef SIM_WORKER_UNWRITTEN_TABLES_H
#define SIM_WORKER_UNWRITTEN_TABLES_H

#include "sim/hosted/observers/code.h"

struct hosted;

/* Add a question for each to the worker's type. `code` has the lines of all runs. Other sinks get none. */
void unwritten_tables_ask(struct hosted *hosted, const struct code *code);

#endif
