/* The rows of CSV, Avro and Parquet as JSON objects, for payload.c. */
#ifndef SCENARIOS_READ_RECORDS_CONTAINERS_H
#define SCENARIOS_READ_RECORDS_CONTAINERS_H

#include "scenarios/read/records/payload.h"
#include "sim/os/buffer.h"

struct payload containers_read_avro(struct text_pool *pool, struct bytes data);
struct payload containers_read_parquet(struct text_pool *pool, struct bytes data);
struct payload
containers_read_csv(struct text_pool *pool, struct bytes data, const struct payload_hints *hints);

/* Move a buffer of struct bytes to the pool. */
struct payload containers_finish(struct text_pool *pool, struct buffer *rows);

static inline struct payload containers_fail(enum payload_kind kind, const char *problem)
{
    return (struct payload){.kind = kind, .problem = problem};
}

struct payload containers_too_large(const char *problem);

#endif
