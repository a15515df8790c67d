/* The records of a served run, known by their keys: those that the user expects, and those that
 * the models stored. Each key gets a record id when it is first seen. */
#ifndef SCENARIOS_SRC_COMMANDS_SERVE_RECORDS_H
#define SCENARIOS_SRC_COMMANDS_SERVE_RECORDS_H

#include "scenarios/src/base/buffer.h"
#include "scenarios/src/base/text.h"
#include "scenarios/src/setup/load/scenario.h"
#include "sinks/base/map.h"

struct served_record {
    const char *row;       /* the expected JSON, if rows are kept */
    uint32_t covered_rank; /* its place among the checkpointed records, from 1; 0: none */
    uint32_t last_request; /* from which a model accepted it; 0: none */
    bool is_expected;
    bool may_be_dropped;
};

struct served_checkpoint {
    uint32_t position;      /* in the journal: the entry that came next */
    uint32_t covered_count; /* records covered by this checkpoint or an earlier one */
};

struct records {
    struct map ids;
    struct buffer items;       /* struct served_record by id - 1 */
    struct buffer expected;    /* record_id, in the user's order */
    struct buffer checkpoints; /* struct served_checkpoint */
    uint32_t covered_count;
    uint32_t arrived_count;     /* records that a model has accepted */
    uint32_t largest_request;   /* the most of them that came in one request */
    uint32_t last_request;      /* private */
    uint32_t last_request_size; /* private */
    bool keeps_rows;            /* set before records_expect */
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

/* O(id): for reports. */
struct bytes records_key(const struct records *records, record_id id);

static inline struct served_record *records_at(const struct records *records, record_id id)
{
    return BUFFER_AT(&records->items, struct served_record, id - 1);
}

static inline struct bytes records_row(const struct records *records, record_id id)
{
    return bytes_of_text(records_at(records, id)->row);
}

/* Read the file of --expect, if there is one. False after a line on standard error. */
MUST_USE bool
records_read_file(struct text_pool *pool, const char *path_or_null, struct bytes *content);

/* Expect the records of a file; none of them after an error. `name` is for messages.
 * ERR_OK, ERR_INVALID, ERR_TRUNCATED, ERR_LIMIT; *fault says why. */
MUST_USE enum err records_expect(struct records *records,
                                 struct bytes content,
                                 const char *name,
                                 const char *key_or_null,
                                 struct scenario_fault *fault);

/* Count a record as covered by the next checkpoint, unless an earlier one covers it. */
void records_cover(struct records *records, record_id id);

#endif
