/* What the parts of the feed share:
 *
 *   feed.c           the source and its rows
 *   feed_faults.c    signals and slow writes
 *   feed_progress.c  when a run ends, and whether the worker has stalled */
#ifndef SIM_ENGINE_FEED_STATE_H
#define SIM_ENGINE_FEED_STATE_H

#include "sim/engine/engine.h"
#include "sim/engine/feed_plan.h"

struct feed_row {
    bool is_released;
    bool is_stored;
    bool was_stored;
    bool is_disposed;         /* by the source, so the worker does not owe it */
    uint16_t read_by;         /* the last attempt; 0: none */
    uint32_t late_deliveries; /* since the first spare row */
    nanos produced_at;        /* if is_produced */
    bool is_produced;
    struct feed_reader releaser; /* until the next feed_advance */
};

/* What the counters were at the last progress. */
struct feed_progress {
    nanos at;
    uint32_t requests;
    uint32_t starts;
    uint32_t faults;
    uint32_t bad_deliveries;
    uint32_t deliveries;
};

struct feed {
    struct job *job;
    struct feed_plan plan;
    struct feed_source source;
    struct feed_names read;
    struct feed_names measured;
    struct feed_row *rows; /* by record - 1 */
    uint32_t row_count;    /* without the spares */
    const struct feed_envelope *envelopes_or_null;
    uint32_t next_split;
    uint32_t bursts;
    nanos produce_at;
    nanos spares_at;
    nanos redelivery_at;
    nanos stored_at;
    nanos wake_at;
    nanos lingers_until; /* set when the feed is done */
    uint32_t effects;
    uint32_t bad_deliveries;
    uint32_t bad_held; /* bad rows that were delivered, and are not released */
    uint32_t cycles;   /* events that have stored a row */
    bool must_count;
    /* Of the rows that must be stored, with the spares that were published. */
    uint32_t stored;    /* at any time */
    uint32_t unsettled; /* not both stored and released */
    uint32_t spares_stored;
    struct feed_progress progress;
    uint32_t starts_at_bad;   /* at the first delivery of a bad row since that progress; 0: none */
    bool was_down;            /* after the last event */
    bool has_exited;          /* with status 0, and has not started again */
    bool is_on_notice;        /* it has fallen behind, and faults have ended */
    uint16_t restarted_after; /* the attempt that was restarted for lack of progress; 0: none */
    uint32_t stored_at_restart;
    struct half *to_restart_or_null; /* after its present step */
    struct feed_outcome outcome;
    struct feed_sightings seen;
};

/* feed.c */
void feed_publish(struct feed *feed); /* the rows that are due */
void feed_publish_spares(struct feed *feed, uint32_t count);

/* feed_faults.c */
struct half *feed_running_or_null(const struct job *job, uint32_t subtask);
void feed_offer_proof(struct feed *feed, struct feed_reader suspect);

/* feed_progress.c */
void feed_see_progress(struct feed *feed);

#endif
