/* Where a violation came about. An oracle reports what is wrong, often only at the end of the run;
 * the diagnosis follows the record's chain to the step that went wrong. It never changes a verdict. */
#ifndef SCENARIOS_SRC_RUN_STORY_DIAGNOSIS_H
#define SCENARIOS_SRC_RUN_STORY_DIAGNOSIS_H

#include "scenarios/src/run/story/chain.h"

struct diagnosis {
    const char *message;
    uint32_t position;  /* of the entry at which the chain breaks */
    struct chain chain; /* empty if the finding is about no record */
};

/* The run must have kept its whole journal. Findings are told apart by how their messages start:
 * "data loss:", "duplicate:", "job failed:", "stuck:". Others keep their message. */
struct diagnosis diagnose(const struct traced_run *run, const struct finding *finding);

#endif
