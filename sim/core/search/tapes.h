/* Tapes in the memory that a search is given: what shrink and near share. Memory belongs to the
 * caller of the search and lasts as long as its result. Nothing here fails. */
#ifndef SIM_CORE_SEARCH_TAPES_H
#define SIM_CORE_SEARCH_TAPES_H

#include "sim/core/tape/choice.h"
#include "sinks/base/check.h"
#include "sinks/base/digest.h"

#include <string.h>

#define TAPES_ALIGNMENT 16u

/* Bytes that a piece of so many bytes takes. */
static inline size_t tapes_aligned(size_t size)
{
    return (size + TAPES_ALIGNMENT - 1) / TAPES_ALIGNMENT * TAPES_ALIGNMENT;
}

/* The next piece of *memory, which moves on behind it. */
static inline void *tapes_carve(uint8_t **memory, size_t size)
{
    void *piece = *memory;
    *memory += tapes_aligned(size);
    return piece;
}

/* An empty tape with room for as many entries as another one has, and its identity. */
static inline struct tape tapes_carve_tape(uint8_t **memory, const struct tape *like)
{
    return (struct tape){
        .entries =
            (struct tape_entry *)tapes_carve(memory, like->count * sizeof(struct tape_entry)),
        .capacity = like->count,
        .identity = like->identity,
    };
}

/* Copy the entries; that they fit is a CHECK. The target keeps its identity. */
static inline void tapes_copy(const struct tape *source, struct tape *target)
{
    CHECK(source->count <= target->capacity);
    if (source->count > 0) {
        memcpy(target->entries, source->entries, source->count * sizeof(*source->entries));
    }
    target->count = source->count;
}

/* What a tape makes a run do, whatever the order of its entries; never 0. */
static inline uint64_t tapes_digest(const struct tape *tape)
{
    uint64_t sum = 1;
    for (uint32_t i = 0; i < tape->count; i++) {
        const struct tape_entry *entry = &tape->entries[i];
        const uint64_t draw =
            (uint64_t)entry->key << 48 | (uint64_t)entry->lane << 32 | entry->ordinal;
        sum += digest_fold(digest_fold(0, draw), entry->value);
    }
    return sum == 0 ? 1 : sum;
}

/* Put a tape into the hash set of those that were tried; false if it is in it. The set has room, and
 * its size is a power of two. */
static inline bool tapes_remember(uint64_t *tried, uint32_t tried_count, const struct tape *tape)
{
    const uint64_t digest = tapes_digest(tape);
    uint32_t place = (uint32_t)(digest_mix(digest) >> 32) & (tried_count - 1);
    while (tried[place] != 0) {
        if (tried[place] == digest) {
            return false;
        }
        place = (place + 1) & (tried_count - 1);
    }
    tried[place] = digest;
    return true;
}

#endif
