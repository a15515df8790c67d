/* Applies the settings of a scenario to those it inherits. */
#ifndef SCENARIOS_READ_LOAD_SCENARIO_MERGE_H
#define SCENARIOS_READ_LOAD_SCENARIO_MERGE_H

#include "scenarios/read/load/scenario_reader.h"

/* Apply patch to settings as a JSON Merge Patch (RFC 7396), with two additions: a duration replaces
 * the inherited one in either unit, and "models" given as {TYPE: OPTIONS} patches the inherited
 * list. Both are objects; patch is not changed. ERR_OK, ERR_INVALID, ERR_LIMIT. */
MUST_USE enum err scenario_merge(struct reader *reader, json_t *settings, json_t *patch);

#endif
