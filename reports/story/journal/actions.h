/* Actions are what a program does by itself, between the entries of the journal: it calls a client, or prints.
 *
 * For example, "acknowledges message 3 at worker.py:33" comes before the request that carries it. */
#ifndef REPORTS_STORY_JOURNAL_ACTIONS_H
#define REPORTS_STORY_JOURNAL_ACTIONS_H

#include "reports/story/journal/trace_text.h"

/* Between the entries `after` and `before`, the `most` actions nearest to the entry `decisive`. Those of another
 * process or record are left out. The result has a flag for each action of the transcript. */
struct action_range {
    uint32_t after;
    uint32_t decisive;
    uint32_t before;
    record_id record;
    uint32_t most;
};
bool *actions_choose(const struct traced_run *run, struct action_range range);

/* One line, without the lane. Of several printed lines, it has an error, or else the last. */
const char *actions_sentence(const struct traced_run *run, const struct action *action);

/* "worker0", or "the sink". */
const char *actions_actor(const struct traced_run *run, const struct action *action);

#endif
