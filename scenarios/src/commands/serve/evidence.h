/* Runs the oracles over a served run.
 *
 * The oracles need the whole source log before the first event, but a client may name its records
 * last. So the effects in the journal are played into a second world afterwards, together with the
 * checkpoints that the client reported. */
#ifndef SCENARIOS_SRC_COMMANDS_SERVE_EVIDENCE_H
#define SCENARIOS_SRC_COMMANDS_SERVE_EVIDENCE_H

#include "scenarios/src/commands/serve/holdings.h"

struct oracle_result {
    const struct oracle_type *type;
    const char *not_judged_or_null;
    struct finding finding; /* its message numbers records as the source log does */
    record_id record;       /* the backend's id of the finding's subject; 0: none */
};

struct judgement {
    struct oracle_result results[ORACLE_MAX]; /* the guarantee's own oracle first */
    uint32_t result_count;
    uint32_t writes;          /* of records, at the judged destination */
    struct holdings holdings; /* without its revivals */
    bool has_keyless_at_destination;
    uint32_t missing_count;
    record_id first_missing;
    uint32_t duplicated_count;
    uint32_t services;            /* bit per service that stored a record */
    struct destinations judged;   /* that stored a record */
    struct destinations excluded; /* the same, outside --destination */
};

/* False if memory ran out. */
MUST_USE bool
evidence_judge(const struct effects *effects, bool is_complete, struct judgement *judgement);

#endif
