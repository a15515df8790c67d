/* Violations that need only one diagnosis between them. A diagnosis reads the whole journal, and a run
 * may have thousands of violations, but few differ in what happened to their records. */
#ifndef REPORTS_STORY_FACTS_FATES_H
#define REPORTS_STORY_FACTS_FATES_H

#include "reports/story/journal/trace_text.h"

enum fate_novelty {
    FATE_REPEATED = 0, /* an earlier violation differs only in its record */
    FATE_ELSEWHERE, /* the same steps as an earlier one, in another subtask or after other faults */
    FATE_NEW,       /* no earlier violation of its oracle had these steps */
};

/* An enum fate_novelty for each item of the transcript's violations. O(entries + n log n). */
const uint8_t *fates_compare(const struct traced_run *run);

#endif
