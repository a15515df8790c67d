/* Says when a job would use up a quota of BigQuery. No run is long enough to get there.
 *
 * A short and a long run without faults give the use per unit of time, free of what a start costs.
 * A second pair with two subtasks gives the share of each subtask.
 *
 * No run is long enough to use up a daily quota. For a BigQuery sink, `check` therefore measures
 * how many jobs, table updates and write streams a steady job needs. It projects that to your
 * checkpoint interval and parallelism, and names the quota that is tightest:
 *
 *     with a checkpoint every 10s and 1 subtask, the sink needs 8,640 loads, copies or updates of one table a day, and BigQuery allows 1,500; that runs out after 4h 10m
 *
 * If the quota runs out at an interval that you gave, that is the finding `stall/quota`. The
 * measurement uses one row for each subtask and checkpoint, so a sink that also flushes by size may
 * need more. Other jobs that share the quota are not counted. */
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
