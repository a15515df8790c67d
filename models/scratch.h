/* Memory that lasts for one request to a model: intermediate results and the response. */
#ifndef MODELS_SCRATCH_H
#define MODELS_SCRATCH_H

#include "sim/core/arena.h"
#include "sinks/base/bytes.h"
#include "sinks/port/port.h"

struct model_scratch_block;

struct model_scratch {
    struct arena *arena;               /* set before use */
    struct model_scratch_block *block; /* private: the newest */
};

/* Take zeroed memory, aligned for any type. size may be 0. */
void *scratch_take(struct model_scratch *scratch, size_t size);
#define SCRATCH_NEW(scratch, type, count) ((type *)scratch_take(scratch, sizeof(type) * (count)))

/* An array of pointers with room for one more than count: the same one, or a longer copy. It must
 * have grown only through this function, from a count of 0. */
void *scratch_grow(struct model_scratch *scratch, void *pointers, uint32_t count);

/* Concatenate. */
struct bytes scratch_join(struct model_scratch *scratch, struct bytes first, struct bytes second);

/* Format text, or encode a message, of any length. */
PRINTF_LIKE(2, 3)
struct bytes scratch_format(struct model_scratch *scratch, const char *format, ...);
struct bytes scratch_encode(struct model_scratch *scratch,
                            const struct port_message *message,
                            const void *value);

/* Copy bytes, or a message, to memory that lasts as long as the run. */
struct bytes scratch_keep(struct model_scratch *scratch, struct bytes source);
void *scratch_keep_message(struct model_scratch *scratch,
                           const struct port_message *message,
                           const void *value);

/* Sort pointers; equal items keep their order. O(n log n). */
void scratch_sort(struct model_scratch *scratch,
                  void **items,
                  size_t count,
                  int (*compare)(const void *, const void *));

/* Return everything to the arena. */
void scratch_reset(struct model_scratch *scratch);

#endif
