/* Workarounds for particular libraries that lie outside the child. Each host has its own.
 *
 * To keep Google's clients on loopback, `check` removes the variables for proxies and credentials.
 * It sets those that switch off the metadata server, DirectPath and metrics. No variable stops
 * Spanner's Java and Python clients, or Cloud Logging's Python client, from asking the metadata
 * server, or Bigtable's Java client from exporting metrics, so sinkproof patches those clients.
 * Under `serve`, apply the same patches with `-javaagent:$(sinkproof --print-jar)=offline` or
 * `sinkproof.offline.install()`. Beam tries to reach further hosts, and nothing here prevents that.
 *
 * In a check, `GoogleNetHttpTransport.newTrustedTransport` uses the JVM's trust store instead of
 * its bundled one, so that it accepts sinkproof's certificate. Python's `certifi` does likewise.
 *
 * To make runs repeatable and cheap, sinkproof also changes these libraries:
 *
 * - gRPC, Netty: There is no leak detection and no bandwidth probe. A worker's calls of one method
 *   that start together are ordered by their content.
 * - Kafka's clients, `KafkaSink`: Random values, backoff jitter and simultaneous timers follow the
 *   seed. A leaked `AdminClient` is closed, and the timer of a metric is removed.
 * - Google's clients: Static caches are emptied and leftover session maintenance is cancelled
 *   between runs. Watchdogs skip the ticks that the clock has leapt over, and so do the timers of a
 *   worker's channel pools, Pub/Sub streams and Tomcat. Pub/Sub's Python subscriber changes threads
 *   after eight nested reconnections.
 * - Flink, Caffeine: Snapshots and maintenance run on the calling thread. Tasks have no finalizers
 *   or idle wake-ups.
 * - The JDK: RSA signatures are remembered, and `Condition.await` with a timeout of zero takes a
 *   millisecond. */
#ifndef SIM_PROCESS_CHILD_QUIRKS_H
#define SIM_PROCESS_CHILD_QUIRKS_H

#include "sinks/base/units.h"

#include <stddef.h>

/* gRPC's C core rounds deadlines differently in the first 2^24 ms of a process, so runs begin later. */
#define QUIRKS_PYTHON_AGE HOURS(5)

/* Changes to the child's environment: "NAME=VALUE" sets a variable, and "NAME" removes it. */
extern const char *const quirks_variables[];
extern const size_t quirks_variable_count;

#endif
