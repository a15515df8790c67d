/* A hash table whose keys are texts and whose values live in a pool. A look-up may add a zeroed value, so
 * `++*(uint32_t *)pool_index_at(index, name, sizeof(uint32_t))` counts names. */
#ifndef SIM_JUDGE_DECODE_POOL_INDEX_H
#define SIM_JUDGE_DECODE_POOL_INDEX_H

#include "sim/os/text.h"

struct pool_index;

struct pool_index *pool_index_create(struct text_pool *pool);

void *pool_index_find_or_null(const struct pool_index *index, struct bytes key);

/* The thing of a key; a new one is zeroed. */
void *pool_index_at(struct pool_index *index, struct bytes key, size_t size);

/* A number as a key. */
#define POOL_KEY(number) ((struct bytes){(const uint8_t *)&(uint64_t){(number)}, sizeof(uint64_t)})

/* A copy of a variable, which lives in the pool. */
#define POOL_COPY(pool, variable)                                                                  \
    memcpy(text_memory(pool, 1, sizeof(variable)), &(variable), sizeof(variable))

/* Move along a list to the first item that fails the condition, or to NULL. */
#define SKIP_WHILE(at, condition)                                                                  \
    do {                                                                                           \
        while ((at) != NULL && (condition)) {                                                      \
            (at) = (at)->next;                                                                     \
        }                                                                                          \
    } while (0)

#endif
