/* Tells a leak from a cache by giving the sink ten and a hundred times the rows. Each run is judged by
 * sim/hosted/observers/memory_trial.h.
 *
 * `check` looks for collections that grow without a bound in a Flink, Kafka Connect or Python sink.
 * It counts the entries of the standard lists, sets, maps and queues that the sink's own code
 * holds. It finds them through the fields of your writers, committers and tasks, and through static
 * fields or module variables.
 *
 * --- Suspects ---
 *
 * A collection is a suspect if it keeps growing in one of the long seeds. It is reported at once if
 * nothing in the code that uses its field could set a bound.
 *
 * - `leak/memory/CLASS.FIELD`. The collection grows: over 256 checkpoints without a fault. The
 *   code: only adds entries and looks them up, until the operator closes.
 * - `leak/restart/memory/CLASS.FIELD`. The collection grows: over 40 restarts in one process. The
 *   code: does the same.
 * - `leak/outage/memory/CLASS.FIELD`. The collection grows: over 32 rows and eight checkpoint
 *   intervals in which all requests fail. The code: adds each row without any other step, and never
 *   reads the size.
 *
 * --- Experiments ---
 *
 * Any other suspect could be a cache that is not yet full. After the seeds, the sink therefore gets
 * 1,200, then 12,000, then 120,000 rows, until the collection levels off. It is a finding if the
 * collection has more than 100,000 entries and still grows at its earlier rate. Otherwise
 * `--verbose` gives the size that it reached, under `not judged`.
 *
 * - `leak/memory/CLASS.FIELD`: over 32 hours, so that entries can expire
 * - `leak/outage/memory/CLASS.FIELD`: while one call keeps failing
 * - `leak/backlog/memory/CLASS.FIELD`: between two offset commits of Kafka Connect, and the task
 *   sends nothing meanwhile
 *
 * The last experiment needs no suspect, and is part of each whole check of a connector. A task that
 * catches up on a topic gets as much as it can read until its next flush, which by default comes
 * after a minute. The experiment sends more than 128 MiB, and is left out if your
 * `offset.flush.interval.ms` is below 20 seconds.
 *
 * If your bound is larger, or your entries live for more than a day, declare the size that you
 * expect:
 *
 *     sinkproof check sink.py --set budgets.entries=1000000
 *
 * --- Destinations ---
 *
 * If a route has `{n}`, the sink gets about 120 and then 1,200 destinations over 12 days, and one
 * row for each. A collection that still grows with them at the end is the finding
 * `leak/destinations/memory/CLASS.FIELD`. A cache of up to 1,024 destinations passes, and so does
 * one whose entries expire within a week. Declare a larger one with `--set budgets.destinations=N`.
 * The sink's timers can fire hours late in these runs.
 *
 * A run that does not finish is listed under `not judged`. That happens where a schema must list
 * every table, as in Spanner and SQL databases, and beyond 240 open connections under `--tls`.
 *
 * --- Limits ---
 *
 * - Memory inside the objects of libraries, native memory and the memory of workers are not
 *   counted.
 * - A suspect that grows with restarts, or by less than one entry for each row, is only listed
 *   under `not judged`.
 * - An experiment has at most 48 checkpoints, and its timers skip ticks. Entries that expire after
 *   a count of either, and not by the clock, need a declared bound.
 * - State for each destination is judged only under a route with `{n}`, which SQL jobs and
 *   connector files cannot declare.
 * - The experiments do not run with `--records`, or with `--seeds` or `--for` unless you add
 *   `--checklist`. */
#ifndef SIM_CHECK_MEMORY_EXPERIMENTS_H
#define SIM_CHECK_MEMORY_EXPERIMENTS_H

#include "sim/check/stages/stage.h"

/* After the seeds, which name the suspects. The statuses are those of stage_run. */
MUST_USE enum status memory_experiments_run(struct stages *stages);

#endif
