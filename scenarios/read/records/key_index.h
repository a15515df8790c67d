/* Finds the expected records that have the key of a stored one, in any encoding that loses nothing:
 * 1.0 and "1", or a timestamp and its microseconds. `check` and `serve` both recognise records so. */
#ifndef SCENARIOS_READ_RECORDS_KEY_INDEX_H
#define SCENARIOS_READ_RECORDS_KEY_INDEX_H

#include "scenarios/read/records/keys.h"

struct key_entry {
    uint64_t fingerprint;
    struct bytes row;
    record_id id;
};

struct key_index {
    struct key_entry *entries; /* set before use: room for every record */
    struct field_names key;    /* set before use */
    size_t count;
};

/* The JSON row is borrowed. Sort after the last one. */
void key_index_add(struct key_index *index, struct bytes row, record_id id);
void key_index_sort(struct key_index *index);

/* `is_same_text`: the key is also written alike. */
typedef bool key_acceptor(void *context, record_id id, bool is_same_text);

/* Offer the records whose key equals these stored fields, those of one key in the order of their
 * ids, until one is accepted. Without an acceptor the first is. Returns that, or 0. */
record_id key_index_find(const struct key_index *index,
                         const struct stored_field *fields,
                         void *context,
                         key_acceptor *accepts_or_null);

/* Whether one row has the key and is accepted. */
bool key_index_try(const struct key_index *index,
                   const struct stored_field *fields,
                   struct key_entry entry,
                   void *context,
                   key_acceptor *accepts);

#endif
