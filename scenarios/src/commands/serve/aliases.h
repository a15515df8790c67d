/* Matches stored keys with expected ones that have the same value in another encoding, such as 1.0
 * and "1", or a timestamp and its microseconds. */
#ifndef SCENARIOS_SRC_COMMANDS_SERVE_ALIASES_H
#define SCENARIOS_SRC_COMMANDS_SERVE_ALIASES_H

#include "scenarios/src/commands/serve/records.h"

/* By id: the expected record of a stored key that is not expected itself, or 0. NULL if there is no
 * such key. */
record_id *aliases_find(const struct records *records, struct text_pool *pool);

#endif
