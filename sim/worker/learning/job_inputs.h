/* What the trial runs of a whole Flink job have shown about its time, its sinks and its settings.
 *
 * --- Several sources ---
 *
 * Each sample goes to the source that its `"@topic"` or `"@subscription"` names. A check has up to
 * 16 sources, all of Kafka or all of Pub/Sub, and one `--message-schema` for them. The input begins
 * when the program reads all of them.
 *
 * --- Joins ---
 *
 * A sample gets the number of an earlier sample of another source if both have the same value with
 * `{n}`, such as `order-{n}`. The fields may have different names. If a trial run shows that no
 * result depends on both, each gets its own number again.
 *
 * - The result is required once the row that completes it has been read. The end of the input
 *   leaves no join incomplete, and a bad message replaces all rows of a join.
 * - The rows of a join have the same Kafka timestamp, and the same `{time}`.
 * - The last of them comes later, so that a fault finds the others waiting in state. That is left
 *   out if the job has a timer or a time to live of under ten minutes.
 * - Sources keep no order with each other. After a restart, the last row may be read first.
 *
 * --- Control streams ---
 *
 * Rules, or a table of customers, change the results of other rows. Which rows they affect would
 * depend on a race, so such a source gets only first rows:
 *
 * - the rows under `kafka: {topics: ...}` in `--setup`, which are there before the program starts;
 * - the samples of a source in which none has `{n}`;
 * - the samples of a source that is not joined, if the program writes nothing when it gets only
 *   those.
 *
 * Samples come once, when the program begins to read. After each start, Kafka serves the other
 * topics only when the program has read its first rows, or after 90 s. In Pub/Sub, the input begins
 * when the first rows are acknowledged. A program that forgets them at a restart therefore loses
 * results. Later changes of a control stream are not tested, and neither is input that overtakes
 * it.
 *
 * --- Sources without rows ---
 *
 * A source that gets no rows raises the question `not-fed/NAME`, unless the program writes to it
 * itself. Add a sample, or name the source in `--ignore`.
 *
 * --- Kafka clusters ---
 *
 * A job can use up to four clusters. Lists of brokers name the same cluster if they have one in
 * common, and a client outside a source or sink uses the cluster that has its broker, or else the
 * first. If two clusters have a topic of one name, the later one is called `NAME.cluster-2` in
 * reports, flags and samples. The clusters share consumer groups and transactional ids. A worker
 * has only one cluster, and so has a job that runs without namespaces.
 *
 * --- Time in a job ---
 *
 * If a job has watermarks, rows keep coming during its downtime, and in a second run one partition
 * is idle for half of the input. That finds late rows and expired state.
 *
 * Later rows close the earlier windows. The last windows are closed by a drain, before which an
 * idle source becomes active, as it would with a later row.
 *
 * If rows are missing or a sink is silent after five minutes of the trial run, the job's wall clock
 * jumps from each processing-time timer to the next, for up to 96 timers or 400 days. Where that
 * brings more results, each run ends in this way, after its faults. Only rows that are still
 * missing count as filtered. */
#ifndef SIM_WORKER_LEARNING_JOB_INPUTS_H
#define SIM_WORKER_LEARNING_JOB_INPUTS_H

#include "sim/worker/learning/state.h"

/* Call after each trial. */
void job_inputs_settle(const struct learning *learning);

void job_inputs_announce(const struct learning *learning);

/* Call after the last run without faults. From then on, a conflict of the job's settings fails each run. */
void job_inputs_judge_settings(const struct learning *learning);

#endif
