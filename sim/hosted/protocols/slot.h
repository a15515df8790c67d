/* Version 2 of the host protocol (sim/guest/PROTOCOL.md), in which an operator is a slot of Flink's own
 * tasks. sim/core/engine/slot.h is the engine's side.
 *
 * For a `StreamUnderTest` or a SQL table, Flink translates the stream into a job graph, and `check`
 * runs each subtask in a real `StreamTask`. A version of Flink after 2.3 runs if a self-test
 * passes, which the report says.
 *
 * --- Sink V2 calls under `check` ---
 *
 * - `restoreWriter`: after a failure or savepoint; rescaling gives a subtask no state or several
 * - `flush(false)`, `prepareCommit`, `snapshotState`: at a barrier, whose checkpoint may be aborted
 * - `flush(true)`, `prepareCommit`: at the end of input, in streaming or batch mode
 * - `commit`: when a checkpoint completes, and again after a restore; notifications can be lost
 * - timers and mails: between calls, and when the sink yields
 * - `close`: at the end, and when another task fails; after a crash, only to free threads
 *
 * An exception restarts the job from its last checkpoint, which may be one that the task has only
 * just acknowledged. After six such restarts, faults end. A job that then needs more than three
 * further restarts, or does not finish, violates `liveness`. See also the engine's rules.
 *
 * --- What the Java host does ---
 *
 * - It builds the sink for each attempt, and serializes it. Within one submission of the job, every
 *   build draws the same random values, but sees a different time.
 * - State and committables pass through the sink's serializers, except to a chained committer.
 * - Some runs have no timestamps, or reuse objects. `--set engine.timestamps=true --set
 *   engine.object_reuse=false` prevents that.
 * - Cancellation interrupts a running call, repeats the interrupt every 30 s until the call
 *   returns, and then closes the operator.
 * - Unseeded random generators, UUIDs and identity hash codes in maps follow the seed.
 * - Metrics are not reported. Logged warnings appear in the report, unless your class path has its
 *   own logging backend.
 *
 * --- What runs ---
 *
 * A run has as many TaskManagers as `engine.subtasks` says. Each has one slot and one endpoint, and
 * crashes as a whole. Inside a task, all code is Flink's own. The tape decides when records,
 * barriers and notifications arrive, when the job crashes or rescales, and how long each channel
 * delays its items. The host imitates barrier alignment, the sorting of batch mode and the delivery
 * of coordinators' events. It is compared with a MiniCluster.
 *
 * A slot may restart alone if no shuffle or coordinator connects it to the others. Further sinks,
 * such as `print()`, run but are not judged. As in Flink, an unchained post-commit operator never
 * gets the committables of the final checkpoint.
 *
 * --- Unbounded input ---
 *
 * Some runs have an unbounded input, and `--set engine.bounded=false` gives one to all runs. After
 * its last record, such a job runs on, still with faults, and event time passes all its records.
 * When the rows have arrived, the job is stopped without draining, so no operator sees an end of
 * input.
 *
 * If rows are still missing after the contract's output delay, sinkproof does drain the job. That
 * tells rows that were held from rows that were lost.
 *
 * --- Windows ---
 *
 * Each row must come out of a window under its own key, because sinkproof does not compute
 * aggregates.
 *
 * - processing time: Flink drops the open windows when the input ends. So every run has an
 *   unbounded input, and the report says why. The window's length is added to the output delay.
 * - event time: Every record has a timestamp. Rows may wait for the watermark, so their delay is
 *   not judged.
 *
 * If your own operator keeps rows for a processing-time timer, add `--set engine.bounded=false`.
 * The rows of a count window that never fills are reported as lost.
 *
 * --- Jobs without checkpoints ---
 *
 * If your job takes no checkpoints, add `--set engine.checkpoint.enabled=false`. Rows that stay in
 * the sink beyond the output delay are then the finding `stall/write/waits-for-checkpoint`. For
 * example, `JdbcSink` by default sends nothing until it has 5,000 rows. If the job's input ends,
 * also add `--set engine.bounded=true`.
 *
 * Each restart of such a job reads the input from its start. A real source that resumes at a later
 * position loses the rows that were on their way.
 *
 * --- Coordinators ---
 *
 * An `OperatorCoordinator` has its own thread and endpoint. It outlives task failures, and is
 * created again when the job is resubmitted or rescaled, or gets a new process or JobManager. An
 * event that it sends can be lost, which causes a failover of the receiving task. If its snapshot
 * fails, the checkpoint is aborted; the job fails only if the cause is an `IOException`.
 *
 * Its requests count as those of slot 0, and fail while that slot is down. A failover of only some
 * of its subtasks is not tested.
 *
 * --- Finished tasks ---
 *
 * A writer that is not chained to its committer can finish before the last commit. If the
 * committer's notification is lost, a restore may not create the writer at all. sinkproof lets only
 * the job's first task finish early, and never in an upgrade. That task must have neither a
 * committer nor a coordinator, and if it has several subtasks, no union state.
 *
 * --- Settings that a sink refuses ---
 *
 * A sink is built with the run's settings: batch or streaming, chaining, object reuse, and
 * checkpoints that are at-least-once, unaligned or concurrent. Their interval is always ten
 * minutes. If the sink throws for one of them, no run uses it, and a pass quotes the exception
 * under `not tested`. So an exactly-once sink that refuses `AT_LEAST_ONCE` is not blamed for it. If
 * your own settings ask for such a mode, the check ends with status 2. Any other exception while a
 * job is built ends only that run, but the check then cannot say that the guarantee holds.
 *
 * A sink that declares `buildSendsRequests` is not tried in advance. Like a SQL job, it sees only
 * the mode of the checkpoints.
 *
 * --- Limits ---
 *
 * - `check` refuses a job with a second source or an operator with two inputs. In batch mode it
 *   also refuses an `OutputFormat`.
 * - Channels between tasks have no back pressure and never become idle. Unaligned barriers overtake
 *   only the source's records. All state is kept on the heap.
 * - No record is late, and event time stands still while the source is idle. If an operator other
 *   than a window holds rows for a watermark, `timely-output` reports it.
 * - If operators share a connection, a trace attributes their requests to the slot's writer, or to
 *   its committer while the committer is in a call. */
#ifndef SIM_HOSTED_PROTOCOLS_SLOT_H
#define SIM_HOSTED_PROTOCOLS_SLOT_H

#include "sim/hosted/attempts/driver.h"

extern const struct engine_protocol slot_protocol;

/* Before a request is handed to the engine. */
void slot_see_request(struct hosted_operator *op, const struct port_envelope *request);

#endif
