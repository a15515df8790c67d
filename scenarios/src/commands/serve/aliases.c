/* Fingerprints narrow the search down, and values_match decides. */
#include "scenarios/src/commands/serve/aliases.h"

#include "models/values/json_span.h"

#include <stdlib.h>

struct candidate {
    uint64_t fingerprint;
    record_id id;
};

struct index {
    const struct records *records;
    const struct bytes *keys;
    struct candidate *candidates;
    size_t count;
};

static int compare(const void *left, const void *right)
{
    const struct candidate *a = left;
    const struct candidate *b = right;
    if (a->fingerprint != b->fingerprint) {
        return a->fingerprint < b->fingerprint ? -1 : 1;
    }
    return a->id < b->id ? -1 : a->id > b->id;
}

static void build(struct index *index, struct text_pool *pool)
{
    const struct records *records = index->records;
    index->candidates = text_memory(pool, records->ids.count, sizeof(struct candidate));
    for (record_id id = 1; id <= records->ids.count; id++) {
        if (!records_at(records, id)->is_expected || records_at(records, id)->is_later_version) {
            continue;
        }
        struct text_pool scratch = {0};
        struct bytes fields[KEY_FIELDS_MAX];
        uint64_t fingerprint = 0;
        keys_split(&scratch, index->keys[id], records->key.count, fields);
        for (size_t i = 0; i < records->key.count; i++) {
            fingerprint =
                digest_fold(fingerprint, values_fingerprints(&scratch, fields[i], false).items[0]);
        }
        index->candidates[index->count++] = (struct candidate){fingerprint, id};
        text_pool_fini(&scratch);
    }
    qsort(index->candidates, index->count, sizeof(struct candidate), compare);
}

static struct bytes quoted(struct text_pool *scratch, struct bytes text)
{
    struct byte_writer json = {0};
    span_quote(text, &json); /* measures */
    byte_writer_init(&json, text_memory(scratch, json.size, 1), json.size);
    span_quote(text, &json);
    return byte_writer_view(&json);
}

static bool matches(const struct index *index, record_id expected, record_id stored)
{
    const struct records *records = index->records;
    struct text_pool scratch = {0};
    struct bytes wanted[KEY_FIELDS_MAX];
    struct bytes found[KEY_FIELDS_MAX];
    keys_split(&scratch, index->keys[expected], records->key.count, wanted);
    keys_split(&scratch, index->keys[stored], records->key.count, found);
    bool is_equal = true;
    for (size_t i = 0; is_equal && i < records->key.count; i++) {
        const bool is_string = (records_at(records, expected)->quoted_fields >> i & 1) != 0;
        const struct stored_field field = {.data = found[i],
                                           .is_raw = true,
                                           .is_numeric = records_at(records, stored)->is_numeric};
        is_equal =
            values_match(&scratch, is_string ? quoted(&scratch, wanted[i]) : wanted[i], field);
    }
    text_pool_fini(&scratch);
    return is_equal;
}

static record_id find_by(const struct index *index, uint64_t fingerprint, record_id stored)
{
    size_t low = 0;
    for (size_t high = index->count; low < high;) {
        const size_t middle = low + (high - low) / 2;
        *(index->candidates[middle].fingerprint < fingerprint ? &low : &high) =
            middle + (index->candidates[middle].fingerprint < fingerprint);
    }
    for (; low < index->count && index->candidates[low].fingerprint == fingerprint; low++) {
        if (matches(index, index->candidates[low].id, stored)) {
            return index->candidates[low].id;
        }
    }
    return 0;
}

/* Tries every combination of the readings of its fields. */
static record_id find(const struct index *index, record_id stored)
{
    const size_t count = index->records->key.count;
    struct text_pool scratch = {0};
    struct bytes fields[KEY_FIELDS_MAX];
    struct fingerprints readings[KEY_FIELDS_MAX];
    uint32_t combinations = 1;
    keys_split(&scratch, index->keys[stored], count, fields);
    for (size_t i = 0; i < count; i++) {
        readings[i] =
            values_fingerprints(&scratch, fields[i], records_at(index->records, stored)->is_raw);
        combinations *= readings[i].count;
    }
    text_pool_fini(&scratch);
    record_id found = 0;
    for (uint32_t combination = 0; found == 0 && combination < combinations; combination++) {
        uint64_t fingerprint = 0;
        uint32_t rest = combination;
        for (size_t i = 0; i < count; rest /= readings[i].count, i++) {
            fingerprint = digest_fold(fingerprint, readings[i].items[rest % readings[i].count]);
        }
        found = find_by(index, fingerprint, stored);
    }
    return found;
}

record_id *aliases_find(const struct records *records, struct text_pool *pool)
{
    struct text_pool memory = {0};
    struct index index = {.records = records};
    record_id *aliases = NULL;
    for (record_id id = 1;
         records->key.count > 0 && records->expected.size > 0 && id <= records->ids.count;
         id++) {
        if (records_at(records, id)->is_expected || records_at(records, id)->is_batch) {
            continue;
        }
        if (aliases == NULL) {
            aliases = text_memory(pool, records->ids.count + (size_t)1, sizeof(*aliases));
            index.keys = records_keys(records, &memory);
            build(&index, &memory);
        }
        aliases[id] = find(&index, id);
    }
    text_pool_fini(&memory);
    return aliases;
}
