/* The lines of a worker's code that a finding points to.
 *
 * A report names the lines of your own code that write, acknowledge or commit through these
 * clients:
 *
 * - Python: gRPC, HTTP, Google's clients, confluent-kafka, kafka-python, aiokafka, psycopg 2 and 3,
 *   asyncpg, PyMySQL, redis-py, PyMongo
 * - JVM: gRPC, HTTP, Google's and Kafka's clients, the JDBC drivers of PostgreSQL, MariaDB and
 *   MySQL
 * - Node: `fetch`, `http`, `pg`, kafkajs, Google's clients for Pub/Sub and BigQuery
 * - Go: any, by the names of its methods, in virtual time
 *
 * Besides `look at` and `the write`, it may name lines such as these:
 *
 * - `the usual write`: The worker never began to write this row, so this is its latest write of
 *   another.
 * - `the missing write`: This line makes one of the message's writes without faults, and did not in
 *   this run.
 * - `the next write`: A total is wrong, and this is the first write after the step marked `>`.
 * - `the deciding request`: The harm came from a request without the row, such as a flush or a
 *   delete.
 *
 * If a client batches rows, the report may only be able to name the last call before the request. */
#ifndef SIM_WORKER_OWN_LINES_H
#define SIM_WORKER_OWN_LINES_H

#include "reports/records.h"
#include "reports/story/cause/diagnosis.h"

struct code;
struct hosted;

/* Add the lines of the write and of the acknowledgement, and choose the line to look at. The run must be the
 * last of this process. For another subject than a worker, nothing happens. Returns the frames of the blamed request,
 * or "". */
const char *own_lines_add(const struct hosted *hosted_or_null,
                          const struct traced_run *run,
                          const struct diagnosis *diagnosis,
                          struct report_violation *violation);

/* The frames of each successful write of a record in the last run of this process, as lines. */
const char *own_lines_of_writes(const struct hosted *hosted_or_null,
                                const struct traced_run *run,
                                record_id record);

/* Given those of a failing run and of its twin, add the first write that only the twin has made. */
void own_lines_add_missing(struct text_pool *texts,
                           const char *own,
                           const char *of_twin,
                           struct report_violation *violation);

/* An error is dropped where it is caught. If that is in another file than the request, look there instead. The
 * violation must have its suspects, and `ran` has the methods of its run. */
void own_lines_follow_error(struct text_pool *texts,
                            const char *frames,
                            const struct code *ran,
                            struct report_violation *violation);

/* The same for a response without an error: look at the branch that it led to, if only the failing run took that. */
void own_lines_follow_branch(struct text_pool *texts,
                             const char *frames,
                             const struct code *ran,
                             struct report_violation *violation);

#endif
