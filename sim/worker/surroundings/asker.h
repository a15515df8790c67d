/* A process of a worker while it asks its surroundings for something. */
#ifndef SIM_WORKER_SURROUNDINGS_ASKER_H
#define SIM_WORKER_SURROUNDINGS_ASKER_H

#include "models/wire/served.h"
#include "sim/core/engine/feed.h"
#include "sim/core/link/failure.h"
#include "sim/worker/surroundings/surroundings.h"

struct asker {
    struct surroundings *surroundings;
    struct text_pool *texts;     /* for the response */
    struct world *world_or_null; /* NULL: nothing may fail */
    struct buffer *fixed_calls;  /* of that process; see fixed_calls.h */
    struct feed_reader reader;
    nanos now;
    nanos wall; /* its time since 1970 */
};

/* The response to a unary gRPC call. */
struct fixed_reply {
    enum port_code code;
    struct bytes message; /* encoded; with an error, its text */
};

/* Draw from the catalogue whether this step fails; NULL if it does not. */
const struct failure *asker_draw(const struct asker *asker, const char *step);

/* The outcomes of worker.registry. */
enum registry_fate {
    REGISTRY_AT_ONCE = 0,
    REGISTRY_UNAVAILABLE,
    REGISTRY_SLOW,
};

/* Draw what becomes of a request to the schema registry. */
enum registry_fate asker_draw_registry(const struct asker *asker);

/* Take a query or form up to the next parameter of this name, and decode its value; empty if there is none. */
struct bytes asker_parameter(const struct asker *asker, struct bytes *rest, const char *name);

/* The error of Google's REST APIs. */
struct http_response asker_error(const struct asker *asker, enum port_code code, const char *why);

#endif
