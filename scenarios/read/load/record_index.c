#include "scenarios/read/load/record_index.h"

#include "scenarios/read/load/scenario_reader.h"
#include "sim/core/prefetch.h"

#define EXPECTED_MAX 4096u /* several for each sender, and small enough to stay in the cache */
#define ENTER_AHEAD  16u

enum err record_index_init(struct reader *reader, uint32_t entries, struct record_index *index)
{
    CHECK(entries <= UINT32_MAX / 4);
    uint32_t slots = 8;
    while (slots < 2 * entries) {
        slots *= 2;
    }
    const uint32_t expected = slots < EXPECTED_MAX ? slots : EXPECTED_MAX;
    *index = (struct record_index){
        .entries = scenario_take(reader->memory, (entries + 1) * sizeof(*index->entries)),
        .slots = scenario_take(reader->memory, (slots + expected) * sizeof(*index->slots)),
        .slot_count = slots,
        .expected_mask = expected - 1,
        .count_max = entries,
    };
    if (index->entries == NULL || index->slots == NULL) {
        return reader_out_of_memory(reader);
    }
    index->expected = index->slots + slots;
    return ERR_OK;
}

/* The slot that leads to the digest, or the empty one where it belongs. At most half of the slots are
 * taken, so the walk ends. */
static uint32_t *slot_of(const struct record_index *index, uint64_t digest)
{
    const uint32_t mask = index->slot_count - 1;
    for (uint32_t at = (uint32_t)digest & mask;; at = (at + 1) & mask) {
        const uint32_t slot = index->slots[at];
        if (slot == 0 || ((slot ^ (uint32_t)digest) <= mask &&
                          index->entries[(slot & mask) - 1].digest == digest)) {
            return &index->slots[at];
        }
    }
}

/* Enter the next appended entry. If its digest is known, it takes the record of the first. */
static bool enter_next(struct record_index *index)
{
    const uint32_t mask = index->slot_count - 1;
    struct record_index_entry *entry = &index->entries[index->entered++];
    uint32_t *slot = slot_of(index, entry->digest);
    if (*slot != 0) {
        entry->record = index->entries[(*slot & mask) - 1].record;
        return false;
    }
    *slot = ((uint32_t)entry->digest & ~mask) | index->entered;
    return true;
}

void record_index_append(struct record_index *index, uint64_t digest, record_id record)
{
    CHECK(record != 0);
    CHECK(index->count < index->count_max);
    index->entries[index->count++] = (struct record_index_entry){digest, record};
}

void record_index_finish(struct record_index *index)
{
    while (index->entered < index->count) {
        if (index->count - index->entered > ENTER_AHEAD) {
            const uint64_t later = index->entries[index->entered + ENTER_AHEAD].digest;
            PREFETCH(&index->slots[(uint32_t)later & (index->slot_count - 1)]);
        }
        (void)enter_next(index);
    }
}

bool record_index_add(struct record_index *index, uint64_t digest, record_id record)
{
    CHECK(index->entered == index->count);
    if (*slot_of(index, digest) != 0) {
        return false;
    }
    record_index_append(index, digest, record);
    return enter_next(index);
}

record_id record_index_find(const struct record_index *index, uint64_t digest)
{
    CHECK_SLOW(index->entered == index->count);
    uint32_t number = index->expected[digest & index->expected_mask];
    if (number == 0 || index->entries[number - 1].digest != digest) {
        number = *slot_of(index, digest) & (index->slot_count - 1);
        if (number == 0) {
            return 0;
        }
    }
    const struct record_index_entry *found = &index->entries[number - 1];
    if (number < index->count) {
        index->expected[found[1].digest & index->expected_mask] = number + 1;
        prefetch_ahead(found, CACHE_LINE);
    }
    return found->record;
}
