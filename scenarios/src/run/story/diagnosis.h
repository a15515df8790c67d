/* Where a violation came about. An oracle reports what is wrong, often only at the end of the run;
 * the diagnosis follows the record's chain to the step that went wrong. It never changes a verdict. */
#ifndef SCENARIOS_SRC_RUN_STORY_DIAGNOSIS_H
#define SCENARIOS_SRC_RUN_STORY_DIAGNOSIS_H

#include "scenarios/src/run/story/chain.h"

struct diagnosis {
    const char *message;
    enum finding_class class; /* of the message */
    uint32_t position;        /* of the entry at which the chain breaks */
    record_id record;         /* that it is about; 0 none */
    struct chain chain;       /* of the finding's records, resource or operator */
    const char *chain_of;     /* which of these, in words; empty: of its one record */
    uint32_t failure;         /* of the operator that last stopped the job, or NO_POSITION */
    uint32_t repeats;         /* restarts after it that ended in the same failure */
    bool is_unsent;           /* the record is known to have been in no request */
    bool is_misplaced;        /* its last request stored it outside the destinations */
    const char *call_or_null; /* of a hosted sink, which did the harm */
    const char *harm_or_null; /* what that call did */
};

/* The run must have kept its whole journal. */
struct diagnosis diagnose(const struct traced_run *run, const struct finding *finding);

#endif
