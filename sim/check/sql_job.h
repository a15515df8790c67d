/* check of a SQL job: each of its sinks in turn, and a summary. */
#ifndef SIM_CHECK_SQL_JOB_H
#define SIM_CHECK_SQL_JOB_H

#include "reports/records.h"
#include "sim/sweep/session.h"

/* What is kept of one check after its session has ended. */
struct sql_outcome;

/* Checks options->arguments[0], and calls sql_job_keep if it made any run. */
typedef enum status sql_checker(const struct options *options, struct sql_outcome *outcome);

enum status sql_job_check(const struct options *options, sql_checker *check);

/* The tables of a job share one accept file. Leaves in the run the entries that it used; the last table also keeps
 * those that none used. Call it before the report is printed. */
void sql_job_share_accepted(struct sql_outcome *outcome, struct report_run *run);

/* Call it after the report was printed. A report of a failure gets the table's cautions. */
void sql_job_keep(struct sql_outcome *outcome,
                  const struct session *session,
                  const struct report_run *run);

/* The same for a command without findings. `success` stands in the summary for STATUS_OK. */
void sql_job_keep_status(struct sql_outcome *outcome_or_null,
                         enum status status,
                         const char *success);

#endif
