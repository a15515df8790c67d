/* The source's log: all records of a run, read-only, made from the scenario before the run. Records
 * of a split are contiguous and in position order. */
#ifndef SIM_CORE_HISTORY_SOURCE_LOG_H
#define SIM_CORE_HISTORY_SOURCE_LOG_H

#include "sim/core/history/journal.h"
#include "sinks/sink.h"

/* Properties that the workload gives a record, for user callbacks and oracles. */
enum record_trait {
    RECORD_POISON_SERIALIZER = 1, /* the serializer fails on it */
    RECORD_POISON_SERVICE = 2,    /* the service refuses its content */
    RECORD_SKIPPED = 4,           /* the serializer gives nothing */
    RECORD_POISON_EXTRACTOR = 8,  /* the id extractor fails on it */
    RECORD_POISON_AGAIN = 16,     /* the serializer fails on it in every attempt but the first */
    RECORD_POISON_RESOLVER = 32,  /* the destination resolver fails on it */
    RECORD_UNROUTABLE = 64,       /* the destination resolver says that it belongs nowhere */
};

struct source_record {
    struct sink_record record; /* token unused */
    uint64_t digest;           /* digest_bytes of the value */
    uint8_t traits;            /* bits of enum record_trait */
    bool is_optional;          /* need not be stored: it is bad, a retraction, or superseded */
    uint16_t destination;      /* index + 1 of the one that it belongs to; 0: by its split */
    record_id order_key;       /* the first record with its ordering key; 0: it has none */
    uint8_t oddity;           /* of a hosted sink's record, as workload.odd numbers them; 0: none */
    const char *flaw_or_null; /* why the serializer fails on a user's record */
};

struct source_log {
    const struct source_record *records; /* record id - 1 is the index */
    uint32_t record_count;
    const uint32_t *split_starts; /* split_count + 1 indexes */
    uint32_t split_count;
    uint64_t first_position; /* of the first record of each split */
    uint32_t flawed_count;   /* records with a flaw */
    bool equal_payloads;     /* the scenario asked for records with equal values */
    bool
        by_key; /* the sink encodes the values in its own way, and only their keys are recognised */
    bool allows_deletes;   /* deleting a record does not lose it, as in a changelog */
    bool has_rejected;     /* the models refuse the records that have RECORD_POISON_SERVICE */
    bool json_rows;        /* every value is a JSON object from the user's file */
    bool has_free_records; /* some lack a key or a value, and may be stored in any form */
    /* Of a worker. The last records are spare: they are published only if it falls behind. */
    uint32_t spare_count;
    const struct feed_plan *plan_or_null;
};

/* How many records of its split come before a record. */
static inline uint64_t source_log_index(const struct source_log *log,
                                        const struct sink_record *record)
{
    return record->position - log->first_position;
}

#endif
