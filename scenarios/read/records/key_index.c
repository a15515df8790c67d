#include "scenarios/read/records/key_index.h"

#include "scenarios/read/load/json_rows.h"
#include "sinks/base/digest.h"

#include <stdlib.h>

void key_index_add(struct key_index *index, struct bytes row, record_id id)
{
    struct text_pool scratch = {0};
    uint64_t fingerprint = 0;
    for (size_t i = 0; i < index->key.count; i++) {
        const struct bytes text = service_json_key(&scratch, row, index->key.items[i].name);
        fingerprint = digest_fold(fingerprint, values_fingerprints(&scratch, text, false).items[0]);
    }
    index->entries[index->count++] = (struct key_entry){fingerprint, row, id};
    text_pool_fini(&scratch);
}

static int compare(const void *left, const void *right)
{
    const struct key_entry *a = left;
    const struct key_entry *b = right;
    if (a->fingerprint != b->fingerprint) {
        return a->fingerprint < b->fingerprint ? -1 : 1;
    }
    return a->id < b->id ? -1 : a->id > b->id;
}

void key_index_sort(struct key_index *index)
{
    qsort(index->entries, index->count, sizeof(struct key_entry), compare);
}

static size_t first_with(const struct key_index *index, uint64_t fingerprint)
{
    size_t low = 0;
    for (size_t high = index->count; low < high;) {
        const size_t middle = low + (high - low) / 2;
        if (index->entries[middle].fingerprint < fingerprint) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

struct search {
    const struct key_index *index;
    const struct stored_field *fields;
    struct bytes texts[KEY_FIELDS_MAX];
    void *context;
    key_acceptor *accepts_or_null;
    struct text_pool scratch;
};

static bool offer(struct search *search, const struct key_entry *entry)
{
    const struct field_names key = search->index->key;
    bool is_same_text = true;
    for (size_t i = 0; i < key.count; i++) {
        const struct stored_field expected = {.data =
                                                  json_row_field(entry->row, key.items[i].name)};
        if (!values_match(&search->scratch, expected.data, search->fields[i])) {
            return false;
        }
        is_same_text =
            is_same_text && bytes_equal(values_text(&search->scratch, expected), search->texts[i]);
    }
    return search->accepts_or_null == NULL ||
           search->accepts_or_null(search->context, entry->id, is_same_text);
}

bool key_index_try(const struct key_index *index,
                   const struct stored_field *fields,
                   struct key_entry entry,
                   void *context,
                   key_acceptor *accepts)
{
    struct search search = {
        .index = index, .fields = fields, .context = context, .accepts_or_null = accepts};
    for (size_t i = 0; i < index->key.count; i++) {
        search.texts[i] = values_text(&search.scratch, fields[i]);
    }
    const bool is_accepted = offer(&search, &entry);
    text_pool_fini(&search.scratch);
    return is_accepted;
}

/* Fingerprints narrow the search down. It tries every combination of the readings of the fields. */
record_id key_index_find(const struct key_index *index,
                         const struct stored_field *fields,
                         void *context,
                         key_acceptor *accepts_or_null)
{
    struct search search = {
        .index = index, .fields = fields, .context = context, .accepts_or_null = accepts_or_null};
    struct fingerprints readings[KEY_FIELDS_MAX];
    uint32_t combinations = 1;
    bool is_raw = false;
    for (size_t i = 0; i < index->key.count; i++) {
        is_raw |= fields[i].is_raw;
    }
    for (size_t i = 0; i < index->key.count; i++) {
        search.texts[i] = values_text(&search.scratch, fields[i]);
        readings[i] = values_fingerprints(&search.scratch, search.texts[i], is_raw);
        combinations *= readings[i].count;
    }
    record_id found = 0;
    for (uint32_t combination = 0; found == 0 && combination < combinations; combination++) {
        uint64_t fingerprint = 0;
        uint32_t rest = combination;
        for (size_t i = 0; i < index->key.count; rest /= readings[i].count, i++) {
            fingerprint = digest_fold(fingerprint, readings[i].items[rest % readings[i].count]);
        }
        for (size_t at = first_with(index, fingerprint);
             found == 0 && at < index->count && index->entries[at].fingerprint == fingerprint;
             at++) {
            found = offer(&search, &index->entries[at]) ? index->entries[at].id : 0;
        }
    }
    text_pool_fini(&search.scratch);
    return found;
}
