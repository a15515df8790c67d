/* The rows that the user's reader last returned for one destination. Each is a resource below that
 * destination, so the oracles judge it like a row of a table. */
#ifndef SCENARIOS_SRC_RUN_HOSTED_VIEW_H
#define SCENARIOS_SRC_RUN_HOSTED_VIEW_H

#include "scenarios/src/base/buffer.h"
#include "sim/model.h"

/* Zeroed but for its first members, it is empty. */
struct view {
    const char *destination;
    bool is_changelog;  /* a row that goes was updated or deleted, not lost */
    struct buffer rows; /* private; free it with buffer_fini */
};

/* Journal the rows that have gone and come. Their order does not matter. */
void view_update(struct view *view,
                 const struct model_env *env,
                 const struct model_request *cause_or_null,
                 struct port_texts rows);

#endif
