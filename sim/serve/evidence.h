/* Runs the oracles of `check` over a served run.
 *
 * They need the whole source log before the first event, but a client may name its records last. So
 * the effects in the journal are played into a second world afterwards, together with the
 * checkpoints that the client reported. */
#ifndef SIM_SERVE_EVIDENCE_H
#define SIM_SERVE_EVIDENCE_H

#include "sim/serve/destinations.h"
#include "sim/serve/effects.h"

#define EVIDENCE_NEEDS_ENGINE "needs the simulated engine"

/* The journal is played once for each view that some oracle needs. */
enum evidence_view {
    VIEW_WRITES,       /* with checkpoints, which decide the order of the records */
    VIEW_ROWS,         /* the records are in the order in which they are expected */
    VIEW_DESTINATIONS, /* the same, and a resource is a whole queue, table or topic */
    VIEW_COUNT,
};

struct oracle_result {
    const struct oracle_type *type;
    const struct oracle_type *reported_as; /* itself, or the oracle of which it counts as a part */
    uint8_t view;                          /* enum evidence_view */
    const char *not_judged_or_null;
    uint8_t verdict;     /* enum verdict */
    const char *message; /* with records by key */
    record_id record;    /* these two: the backend's ids of those that it is about; 0: none */
    record_id other;
    uint32_t destroying_request; /* 0: the record is still there, or no request destroyed it */
};

struct judgement {
    struct oracle_result results[ORACLE_MAX]; /* the guarantee's own oracle first */
    uint32_t result_count;
    uint32_t writes; /* of records, at the judged destination */
    uint32_t missing_count;
    record_id first_missing;
    uint32_t duplicated_count;
    uint32_t destroyed_count;
    uint32_t unnamed_letters;
    bool has_order_keys;
    bool has_keyless_at_destination;
    uint32_t services;            /* bit per service that stored a record */
    struct destinations judged;   /* that stored a record */
    struct destinations excluded; /* the same, outside --destination */
    struct destinations keyless;  /* where a write had no key and was not a delete */
};

/* False if memory ran out. */
MUST_USE bool evidence_judge(const struct effects *effects,
                             bool is_complete,
                             struct text_pool *pool,
                             struct judgement *judgement);

#endif
