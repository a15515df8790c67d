/* The records of a served run, known by their keys: those that the user expects, and those that
 * the models stored. Each key gets a record id when it is first seen. So does each further expected
 * record with the same key, which is a version of it, and each stored value that holds several
 * records. effects.h works out which expected record a stored one is. */
#ifndef SIM_SERVE_RECORDS_H
#define SIM_SERVE_RECORDS_H

#include "scenarios/read/load/scenario.h"
#include "scenarios/read/records/keys.h"
#include "sim/os/buffer.h"
#include "sim/os/text.h"
#include "sim/serve/declarations.h"
#include "sinks/base/map.h"

struct served_record {
    const char *row;                               /* the expected JSON, if rows are kept */
    const struct stored_field *stored_key_or_null; /* if it was stored before it was expected */
    uint32_t covered_rank; /* its place among the checkpointed records, from 1; 0: none */
    uint32_t last_request; /* from which a model accepted it; 0: none */
    uint32_t next;         /* its next version, or 0; of a batch, the index of its first member */
    uint8_t mark;          /* enum row_mark */
    bool is_expected : 1;
    bool is_later_version : 1;
    bool is_delete : 1; /* "_CHANGE_TYPE": "DELETE" */
    bool may_be_dropped : 1;
    bool is_batch : 1;
};

struct batch_member {
    uint64_t part; /* digest of its JSON */
    record_id id;  /* 0: it has no key */
    bool is_last;
};

struct served_checkpoint {
    uint32_t position;      /* in the journal: the entry that came next */
    uint32_t covered_count; /* records covered by this checkpoint or an earlier one */
};

struct records {
    /* set after init */
    struct field_names key;
    bool keeps_rows;    /* also without a key */
    bool reads_changes; /* the expected records may be change events */
    struct field_names compared;
    /* read */
    struct map ids;
    struct buffer items;       /* struct served_record by id - 1 */
    struct buffer expected;    /* record_id, in the user's order */
    struct buffer members;     /* struct batch_member */
    struct buffer checkpoints; /* struct served_checkpoint */
    uint32_t covered_count;
    uint32_t later_version_count;
    bool has_deletes;
    bool has_rejected; /* the service has refused a record */
    /* of writes without a key */
    const char *unreadable_or_null; /* the first payload that could not be read */
    bool unreadable_is_too_large;
    bool has_empty_payload;
    uint32_t arrived_count;   /* records that a model has accepted */
    uint32_t largest_request; /* the most of them that came in one request */
    /* private */
    uint32_t last_request;
    uint32_t last_request_size;
    struct map last_versions; /* first id to last, where a key has several */
    struct text_pool rows;
};

void records_init(struct records *records, const struct allocator *allocator);
void records_fini(struct records *records);

/* 0 when there is no room for another key. */
record_id records_intern(struct records *records, struct bytes key);

/* Note that a model accepted the record from a request. */
void records_arrive(struct records *records, record_id id, uint32_t request);

/* 0 unless the key is expected. */
record_id records_find_expected(const struct records *records, struct bytes key);

/* All keys by id. */
struct bytes *records_keys(const struct records *records, struct text_pool *pool);

/* The key in quotes, and the version if the key has several. */
const char *records_label(const struct records *records,
                          record_id id,
                          struct bytes key,
                          struct text_pool *pool);

/* "record" and its label. O(id): for reports. */
const char *records_name(const struct records *records, record_id id, struct text_pool *pool);

static inline struct served_record *records_at(const struct records *records, record_id id)
{
    return BUFFER_AT(&records->items, struct served_record, id - 1);
}

/* Whether the user expects it, or declares it bad, skipped or rejected. */
static inline bool records_is_named(const struct served_record *record)
{
    return record->is_expected || record->mark != ROW_VALID;
}

/* Empty if it was not kept. */
static inline struct bytes records_row(const struct records *records, record_id id)
{
    const char *row = records_at(records, id)->row;
    return bytes_of_text(row == NULL ? "" : row);
}

/* Read the file of --expect, if there is one. False after a line on standard error. */
MUST_USE bool
records_read_file(struct text_pool *pool, const char *path_or_null, struct bytes *content);

/* Expect the records of a file; none of them if one is invalid. `name` is for messages.
 * ERR_OK, ERR_INVALID, ERR_TRUNCATED, ERR_LIMIT; *fault says why. */
MUST_USE enum err records_expect(struct records *records,
                                 struct bytes content,
                                 const char *name,
                                 struct scenario_fault *fault);

/* Mark the keys of the declared bad, skipped and rejected rows. The errors are those of records_expect. */
MUST_USE enum err records_mark(struct records *records,
                               const struct served_declarations *declared,
                               struct scenario_fault *fault);

/* Count a record as covered by the next checkpoint, unless an earlier one covers it. */
void records_cover(struct records *records, record_id id);

#endif
