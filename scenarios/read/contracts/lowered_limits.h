/* A connector's limits on batches, files and work in flight, which its host can lower. The host declares a
 * flag for each kind that the connector has (Limits.java). */
#ifndef SCENARIOS_READ_CONTRACTS_LOWERED_LIMITS_H
#define SCENARIOS_READ_CONTRACTS_LOWERED_LIMITS_H

#include "sim/os/text.h"

#include <jansson.h>

enum limit_kind {
    LIMIT_COUNTS = 0,
    LIMIT_SIZES,
    LIMIT_KIND_COUNT,
};

struct lowered_limits {
    const char *settings_or_null[LIMIT_KIND_COUNT]; /* each with its low and its usual value */
};

void lowered_limits_read(struct text_pool *pool, json_t *hello, struct lowered_limits *limits);

/* The key of the sink's option that lowers a kind. */
const char *lowered_limits_flag(enum limit_kind kind);

/* The settings that an option of the sink lowers; NULL if it is another option. */
const char *lowered_limits_of_option(const struct lowered_limits *limits, const char *key);

#endif
