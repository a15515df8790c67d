/* Judges the fields that --compare names. Every task, message and appended row must have the
 * expected values. In a row that is updated in place, the last write of each field counts. */
#ifndef SCENARIOS_SRC_COMMANDS_SERVE_COMPARISON_H
#define SCENARIOS_SRC_COMMANDS_SERVE_COMPARISON_H

#include "scenarios/src/commands/serve/backend.h"

struct mismatch {
    record_id record; /* 0: all values match */
    const char *text; /* the field and both values */
};

/* The earliest wrong value of the first field that has one. */
struct mismatch comparison_find_mismatch(const struct backend *backend, struct text_pool *pool);

/* A compared field that no expected record has, or NULL. */
const char *comparison_unknown_field(const struct backend *backend);

#endif
