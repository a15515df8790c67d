/* What it means that a client ended with an error or hung. */
#ifndef SIM_SERVE_STOPPING_H
#define SIM_SERVE_STOPPING_H

#include "sim/serve/backend.h"

/* The last fault that a correct client may answer by reporting an error, or NULL: one with a code that
 * Google's clients do not retry, a repeated one, or one on a call that is not a write. */
const struct fired_fault *stopping_excuse(const struct backend *backend);

/* Whether the client got no response to a request, and sent no write after giving it up. */
bool stopping_was_unanswered(const struct backend *backend, uint32_t request);

struct stuck_write {
    uint32_t request; /* the last such; 0: none */
    uint32_t count;
    uint8_t code;
};

/* A write that the service itself refused again and again since the last record was stored. */
struct stuck_write stopping_find_stuck_write(const struct backend *backend);

/* Whether the failure policy lets the client stop at a bad or rejected row of this run. */
bool stopping_is_declared(const struct backend *backend);

#endif
