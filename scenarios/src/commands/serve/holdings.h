/* What the judged destination holds at the end of a run: which stored records were destroyed again,
 * and which rows of a changelog are out of date. */
#ifndef SCENARIOS_SRC_COMMANDS_SERVE_HOLDINGS_H
#define SCENARIOS_SRC_COMMANDS_SERVE_HOLDINGS_H

#include "scenarios/src/commands/serve/destinations.h"
#include "scenarios/src/commands/serve/effects.h"

/* A write of a key whose earlier copies had all been destroyed. */
struct revival {
    uint32_t position;
    record_id key;
};

struct holdings {
    uint32_t destroyed_count;
    record_id destroyed;         /* the first of these */
    uint32_t destroying_request; /* 0: the service did it by itself */
    record_id replaced_by;       /* 0: it was deleted */
    record_id stale;             /* a version that is still there; 0: none */
    record_id latest;            /* the version that should be */
    struct destinations keyless; /* where a write had no key and was not a delete */
    struct buffer revivals;      /* struct revival, in order; the caller frees it */
};

struct holdings holdings_judge(const struct effects *effects);

#endif
