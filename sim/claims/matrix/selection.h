/* The claims that a matrix command is about. */
#ifndef SIM_CLAIMS_MATRIX_SELECTION_H
#define SIM_CLAIMS_MATRIX_SELECTION_H

#include "sim/claims/matrix/claims.h"
#include "sim/sweep/session.h"

struct selection {
    const struct claim **claims; /* to be freed */
    size_t count;
};

/* Each argument is an id, a claims file, a sink's name, or a prefix of ids or of sinks' names. Without
 * any: all shipped claims, or with --sink those that fit the plugin. No claim at all is an error. */
MUST_USE enum status
selection_make(struct session *session, struct claims_book *book, struct selection *selection);

/* The fingerprint of the claims, their scenarios and the sink, the same in every shard. */
const char *selection_inputs(struct session *session, const struct selection *selection);

#endif
