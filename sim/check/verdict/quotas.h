/* Says when a job would use up a quota of BigQuery. No run is long enough to get there.
 *
 * A short and a long run without faults give the use per unit of time, free of what a start costs.
 * A second pair with two subtasks gives the share of each subtask. */
#ifndef SIM_CHECK_VERDICT_QUOTAS_H
#define SIM_CHECK_VERDICT_QUOTAS_H

#include "reports/records.h"
#include "sim/check/stages/stage.h"

/* About the quota that runs out first. */
struct quota_projection {
    const char *text_or_null; /* NULL: the sink uses none steadily, or nothing was measured */
    bool runs_out;            /* with the user's own settings */
};

/* The runs do not count towards the verdict. */
MUST_USE enum status quotas_project(struct stages *stages, struct quota_projection *projection);

/* Say how much of a quota that suffices is used. */
void quotas_report(struct text_pool *texts,
                   struct quota_projection projection,
                   struct report_scope *scope);

/* A quota that runs out at the user's own interval is a finding, which has no run. */
void quotas_judge(struct text_pool *texts,
                  struct quota_projection projection,
                  struct report_run *run);

#endif
