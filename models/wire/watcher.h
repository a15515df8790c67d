/* What clients do besides their calls. The host of a sink watches this; `serve` does not. */
#ifndef MODELS_WIRE_WATCHER_H
#define MODELS_WIRE_WATCHER_H

#include "sinks/base/units.h"

struct failure;

/* Each function gets the context of the edge. */
struct edge_watcher {
    nanos (*now)(void *context); /* since the start of the run */
    void (*hear_ping)(void *context);
    /* The failure that a request for an access token meets, or NULL. */
    const struct failure *(*draw_token)(void *context);
    nanos (*wall)(void *context); /* the services' clock, since 1970 */
};

#endif
