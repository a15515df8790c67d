/* All that the services held during one run of a worker, and what became of its messages at the source. */
#ifndef SIM_JUDGE_CONTENTS_HOLDINGS_H
#define SIM_JUDGE_CONTENTS_HOLDINGS_H

#include "sim/core/audit.h"
#include "sim/judge/contents/parts.h"
#include "sim/judge/contents/pool_index.h"
#include "sim/os/buffer.h"

/* One state of a row, cell, task, message or object. */
struct holding {
    struct holding *next; /* in the order of writing */
    const struct stored_form *form;
    const char *output; /* its table, topic, queue or bucket */
    const char *area;   /* that, a slash, and the folder of an object or the family of a cell */
    const char *area_pattern;
    struct bytes name;  /* of an object, or the key of a cell's row */
    struct bytes place; /* a write to the same place replaces it, or hides it as an older version */
    const char *column; /* of a cell, as a pattern; or empty */
    struct parts parts;
    uint32_t resource;
    uint32_t request;    /* 0: it was there before the worker */
    uint32_t written_at; /* position in the journal */
    nanos written_time;  /* since the start of the run */
    nanos clock_start;   /* of the run, as in struct holdings */
    int64_t version;     /* of a cell: its timestamp */
    uint32_t removed_at;
    uint32_t removed_by;    /* a request */
    record_id written_with; /* of a cell: the record of the other cells of its write */
    bool is_gone;
    bool is_hidden;
    bool is_increment;
    bool is_of_job; /* a load, copy or query wrote it */
    /* It stands for the deletion of something that was there before the worker, and has the parts of that. */
    bool is_deletion;
    struct holding *replaced_by_or_null;
    struct holding *earlier_or_null; /* what was written to its place before */
    struct holding *newer_or_null;   /* the next version in its place */
    /* private */
    struct holding *older_or_null;
};

enum message_time {
    MESSAGE_PUBLISHED = 0,
    MESSAGE_STAMPED, /* in its data, in place of {time} */
    MESSAGE_TIME_COUNT,
};

struct held_message {
    struct bytes data; /* borrowed from the scenario */
    uint32_t sample;
    record_id key;     /* the first record with its key or entity; 0: none shares it */
    record_id subject; /* the earlier record whose marker it has; 0: it has its own */
    bool is_repeated;  /* it was published twice */
    bool is_early;     /* it was first delivered before an earlier message of its key */
    bool is_malformed;
    bool is_rejected;           /* by the destination */
    bool is_disposed;           /* by the source itself */
    bool is_released;           /* and the worker owes it */
    bool is_overtaken;          /* it was delivered after a later message of its key */
    record_id latest_delivered; /* of the first record of a key */
    uint32_t deliveries;
    uint32_t first_delivered_at;
    uint32_t delivered_at; /* last */
    uint32_t released_at;
    int64_t times_ms[MESSAGE_TIME_COUNT]; /* since 1970, once it is delivered; 0: it has none */
};

struct held_delivery {
    struct held_delivery *next;
    record_id record;
    uint32_t position;
    nanos time; /* since the start of the run */
};

#define HOLDINGS_GIVEN_MAX 2000u

struct holdings {
    struct text_pool pool;
    struct held_message *messages; /* by record */
    uint32_t message_count;
    struct holding *first_or_null;
    struct held_delivery *deliveries_or_null; /* in their order */
    uint32_t delivery_count;
    uint32_t change_count;
    uint32_t failed_at; /* the position of the last fault, error or bad message */
    /* The first holding that changes have woken (dormant.h) since the reader cleared this. Others follow it. */
    const struct holding *woken_or_null;
    nanos
        clock_start; /* set before the first change: the run's clock begins so long after CLOCK_BASE */
    /* private */
    struct holding *last_or_null;
    struct held_delivery *last_delivery_or_null;
    struct pool_index *places;
    struct pool_index *values;
    uint32_t given_count;            /* changes that were not the worker's */
    struct dormant *dormant_or_null; /* those of them beyond HOLDINGS_GIVEN_MAX */
    bool has_ended;
    struct text_pool scratch;
};

struct holdings *holdings_create(uint32_t message_count);
void holdings_destroy(struct holdings *holdings_or_null);

/* Assert the invariants of all its holdings. */
void holdings_check(const struct holdings *holdings);

/* No change follows. It frees what only a later change would need. */
void holdings_end(struct holdings *holdings_or_null);

/* Where and when a change happens. */
struct holdings_site {
    const struct stored_form *form;
    struct bytes resource;
    uint32_t position;
    nanos time;
};

/* The result may last only until the next call of a function here. */
const struct opened *
holdings_open(struct holdings *holdings, const struct stored_form *form, struct bytes value);

/* Later effects name the value by this digest. */
void holdings_name_value(struct holdings *holdings, const struct opened *opened, uint64_t digest);

/* As in struct audit_type. They return what was added, or NULL. */
const struct holding *holdings_see_effect(struct holdings *holdings,
                                          struct holdings_site site,
                                          const struct model_effect *effect,
                                          uint64_t digest);
const struct holding *holdings_see_change(struct holdings *holdings,
                                          struct holdings_site site,
                                          const struct audit_change *change);

/* The source has sent a message, at this position of the journal. */
void holdings_see_delivery(struct holdings *holdings,
                           record_id record,
                           uint32_t position,
                           nanos time);

/* Whether anything was ever written to the place of another run's holding. */
bool holdings_have_place(const struct holdings *holdings, struct bytes place);

/* The records whose markers it has, once for each part. The caller frees them. */
struct buffer holding_records(const struct holdings *holdings, const struct holding *holding);

/* Whether a reader who asks for the latest version finds it. */
bool holding_is_current(const struct holding *holding);

/* Whether a consumer takes each write as it comes, so that no later one corrects it. */
static inline bool holding_is_consumed(const struct holding *holding)
{
    return stored_is_consumed(holding->form);
}

#endif
