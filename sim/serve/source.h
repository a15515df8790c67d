/* The records of a served run as the source log that the oracles read. */
#ifndef SIM_SERVE_SOURCE_H
#define SIM_SERVE_SOURCE_H

#include "sim/serve/effects.h"

enum source_order {
    SOURCE_AS_COVERED, /* each checkpoint is a position in the log */
    SOURCE_AS_EXPECTED,
};

/* It has one split, and must not move. */
struct served_source {
    struct source_log log;
    record_id *log_ids;         /* by the backend's id; 0: not in the log */
    record_id *backend_ids;     /* by the log's id */
    struct bytes *keys;         /* by the backend's id; only if the order is as expected */
    struct bytes *destinations; /* of --routes, and last that of --destination */
    uint32_t destination_count;
    bool has_order_keys;
    uint32_t split_starts[2]; /* private */
};

/* Without expectations the log is whatever was stored. */
void source_build(struct served_source *source,
                  const struct effects *effects,
                  enum source_order order,
                  struct arena *arena,
                  struct text_pool *pool);

/* An expected record for which neither --routes nor --destination names a place, or 0. */
record_id source_find_unrouted(const struct backend *backend);

#endif
