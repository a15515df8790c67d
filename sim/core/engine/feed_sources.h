/* The further sources of a worker that reads several, all of the kind of its first.
 *
 * A record goes to the source that its envelope names. A source may also have first rows, such as the rules of
 * a control stream. They are no records of the log, so the worker owes nothing for them. Results may depend on
 * them, though, so a model lets the worker read them before any record. */
#ifndef SIM_CORE_ENGINE_FEED_SOURCES_H
#define SIM_CORE_ENGINE_FEED_SOURCES_H

#include "sim/core/engine/feed.h"

#define FEED_OTHERS_MAX 15u

/* The name of a subscription may be only its last segment. */
struct feed_others {
    struct bytes names[FEED_OTHERS_MAX];
    uint32_t count;
};

struct feed_first_row {
    struct feed_envelope envelope; /* it names the source */
    struct bytes data;
    bool precedes_worker; /* or else it comes when the worker has begun to read */
};

struct feed_first_rows {
    const struct feed_first_row *items;
    uint32_t count;
};

/* What the last partition of each fed topic is like while the first half of the records arrives. */
enum feed_late_partition {
    FEED_PARTITION_BUSY = 0,
    FEED_PARTITION_IDLE,
    FEED_PARTITION_ADDED, /* it does not exist yet */
};

/* Whether a source has this name, in full or as its last segment. */
bool feed_source_is_named(struct bytes source, struct bytes name);

/* The index of a source among the others, or their count. */
uint32_t feed_other_index(const struct feed *feed, struct bytes source);

/* The rows must outlive the run. */
void feed_set_first_rows(struct feed *feed, struct feed_first_rows rows);
struct feed_first_rows feed_first_rows(const struct feed *feed);

/* A number that changes whenever the worker, or a task of it, starts again and so must find its place. */
uint64_t feed_start_token(const struct feed *feed);

/* The time of a record's event, since the start of the run. The record must have been published. */
nanos feed_event_time(const struct feed *feed, record_id record);

#endif
