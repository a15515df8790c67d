/* check of a SQL job: each of its sinks in turn, and a summary.
 *
 * --- Sinks ---
 *
 * `table.exec.*`, `table.optimizer.*` and `table.local-time-zone` (default: UTC) shape the plan.
 * Tables with the connector `print` or `blackhole` are skipped. If the job writes to a table in two
 * different ways, the second is called `NAME-2`. Several sinks share the time that `--for` or
 * `--time-limit` allows. Each gets its own reports and baseline: `--json result.json` writes
 * `result.TABLE.json`.
 *
 * A connector that calls its service while it is planned, as Google's for BigQuery does, is planned
 * for each submission, and those requests meet faults too.
 *
 * --- Rows ---
 *
 * Generated rows have plain, empty and long values, both ends of each range, times before 1970 and
 * as fine as the service keeps them, and NULL where the query can produce it. If the connector
 * refuses such a NULL, the job must stop at that row.
 *
 * Writable metadata gets valid values: a task id follows the key, and sequence numbers and cell
 * timestamps rise with each change. Kafka's `timestamp` is compared if its column is a
 * `TIMESTAMP_LTZ(3)`. A table with `task-id` must hold effectively once, unless a replay computes
 * another id.
 *
 * If a table writes the metadata `topic` and has several topics or a `topic-pattern`, or names its
 * index after a column, the rows of one checkpoint go to several destinations. Each must reach its
 * own. A pattern gets up to three made-up names.
 *
 * Every column is compared, except partition columns in a path and such metadata. Order is judged
 * within each Kafka key and Pub/Sub ordering key, and among all rows of a subtask if the table
 * promises that. In a changelog, a column outside the key gets the row's version.
 *
 * --- Addresses ---
 *
 * `check` replaces the table's address or path, removes its credentials, and refuses any other
 * option that looks like an address. A `cloud-tasks` table that is exactly-once or has a channel
 * pool runs with `--tls`, because the connector skips its check of the queue's retention on an
 * emulator. A schema registry is replaced by a stand-in that accepts every schema, and whose
 * requests can fail.
 *
 * --- Iceberg and Paimon ---
 *
 * The table is created on the model of HDFS, and its own library reads it back. Iceberg's Hadoop
 * catalog has a bug when a read of `metadata.json` fails. If your job uses another catalog,
 * sinkproof repeats such a read, so that the bug is not reported.
 *
 * With some options, such as Paimon's `sequence.field`, the last change of a key need not be the
 * one that is kept. Each key is then sent only once, and the report says so. Paimon's expiry is
 * switched off. */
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
