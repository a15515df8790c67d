/* The base's reaction in a cell of the checklist is the expected one. A job that fails keeps its guarantee, so a
 * worse reaction is a question. */
#ifndef SIM_CHECK_BASE_REACTIONS_H
#define SIM_CHECK_BASE_REACTIONS_H

#include "sim/check/check.h"

#include <jansson.h>

/* Ask once for each call that has such cells. Takes the base's result of base_cells_reactions. */
void base_reactions_compare(struct check *check, json_t *reactions_or_null);

#endif
