/* Runs the oracles over a served run.
 *
 * The oracles need the whole source log before the first event, but a client may name its records
 * last. So the effects in the journal are played into a second world afterwards, together with the
 * checkpoints that the client reported. */
#ifndef SCENARIOS_SRC_COMMANDS_SERVE_EVIDENCE_H
#define SCENARIOS_SRC_COMMANDS_SERVE_EVIDENCE_H

#include "scenarios/src/commands/serve/backend.h"
#include "scenarios/src/commands/serve/destinations.h"

struct oracle_result {
    const struct oracle_type *type;
    const char *not_judged_or_null;
    struct finding finding; /* its message numbers records as the source log does */
    record_id record;       /* the backend's id of the finding's subject; 0: none */
};

struct judgement {
    struct oracle_result results[ORACLE_MAX]; /* the guarantee's own oracle first */
    uint32_t result_count;
    uint32_t writes;   /* of records, at the judged destination */
    bool has_unjudged; /* keyless writes, deletes, or overwrites of one record by another */
    bool has_unjudged_at_destination;
    uint32_t missing_count;
    uint32_t duplicated_count;
    uint32_t services;            /* bit per service that stored a record */
    struct destinations judged;   /* that stored a record */
    struct destinations excluded; /* the same, outside --destination */
};

/* False if memory ran out. */
MUST_USE bool
evidence_judge(const struct backend *backend, bool is_complete, struct judgement *judgement);

static inline bool evidence_is_write(const struct journal_entry *entry)
{
    return entry->kind == WORLD_CREATED || entry->kind == WORLD_REPLACED;
}

/* Whether a journal entry is a change of data at the judged destination. */
bool evidence_includes(const struct backend *backend, const struct journal_entry *entry);

#endif
