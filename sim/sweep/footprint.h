/* What one run has reached, as a set of features. A search looks for runs with new ones.
 *
 * Branches alone say little about a sink, since most of its bugs are code that is missing. So the set also has
 * what happened to the program, and what it did next. A feature is a digest, cut to the number of a bit. */
#ifndef SIM_SWEEP_FOOTPRINT_H
#define SIM_SWEEP_FOOTPRINT_H

#include "sim/run/reproducer.h"

constexpr uint32_t footprint_part_bits = 1u << 16;
constexpr uint32_t footprint_word_bits = 64;
constexpr uint32_t footprint_part_words = footprint_part_bits / footprint_word_bits;

enum footprint_part : uint8_t {
    /* Of the program's own code. For Python and for workers, these are lines. A sink in C has none. */
    FOOTPRINT_BRANCHES = 0,
    /* The places that send requests, and the kinds of journal entry. Like branches, these are soon exhausted. */
    FOOTPRINT_EVENTS,
    /* Which event follows which, and under which faults. Even a long search keeps finding new ones. */
    FOOTPRINT_ORDERINGS,
    FOOTPRINT_PART_COUNT,
};

/* Plain values, so that it can pass between processes. Zeroed, it is empty. */
struct footprint {
    uint64_t words[FOOTPRINT_PART_COUNT][footprint_part_words];
};

struct hosted;

/* Add the reproducer's last run, and the branches that this process has reached since the last call. */
void footprint_read(struct footprint *footprint,
                    const struct reproducer *reproducer,
                    struct hosted *hosted_or_null);

/* Add one part of another footprint. Returns the number of features that are new. */
uint32_t
footprint_join(struct footprint *whole, const struct footprint *other, enum footprint_part part);

static inline bool
footprint_has(const struct footprint *footprint, enum footprint_part part, uint32_t bit)
{
    const uint64_t word = footprint->words[part][bit / footprint_word_bits];
    return (word >> bit % footprint_word_bits & 1) != 0;
}

#endif
