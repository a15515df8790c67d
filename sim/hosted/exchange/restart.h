/* Makes the child look like a new process to the attempts that open next.
 *
 * A real new process would take seconds, and the threads of the old one cannot be parked: they hold the
 * locks of libraries, and some serve every client. So they get an hour to end, in which all their
 * requests are refused. That hour does not pass for the job, and is not in its journal.
 *
 * --- Crashes and restarts ---
 *
 * When a task fails or is cancelled, its process lives on. The sink's `close` runs, and its
 * requests reach the service.
 *
 * When a process crashes, only the requests that it had already sent arrive. sinkproof still calls
 * `close` to free your threads, but refuses its requests and leaves it out of the trace. So `close`
 * cannot save a row from a crash, although a breakpoint in it will be hit.
 *
 * Each run begins as if in a new process on another host. So does the restart after a crash, and
 * half of the other restarts. The sink's own code then sees these changes:
 *
 * - Its module variables or static fields are initialized again. In Java, the executors and timers
 *   in those fields are stopped if that code constructed them, and enums and interfaces keep their
 *   state.
 * - Its changes to files are undone, except in a `--volume`. New folders, libraries, and files that
 *   were made while the sink was loaded stay.
 * - The host name, the variable `HOSTNAME` and the process id are different. Python code that
 *   mentions `psutil`, `/proc` or `kill` keeps its real id.
 *
 * The state of libraries survives, as do the fields of your `SinkUnderTest`, and threads that
 * nobody stops. Nothing is reset while another operator still runs, such as a zombie, another
 * failover region or a surviving coordinator.
 *
 * --- Limits ---
 *
 * - The clean-up after a crash can still write to a volume. While other operators live on, it can
 *   also change files and static state that they see.
 * - The process that calls `read`, `prepare` or a handler has files of its own.
 * - If each attempt has a client of its own and also uses a shared one from a timer, the shared
 *   client is refused once the attempt that created it has ended. A run that cannot finish for this
 *   reason gets no verdict.
 * - All writers share one clock. A committer's own clock applies only to the thread that calls it.
 * - No local step fails in Kafka Connect, in a Java sink that starts processes, or while a Python
 *   sink has a child process. Reading or writing a file that is already open never fails, and
 *   closing fails only in Flink.
 * - A preempted thread continues before any time passes, except for 1 ms in the experiments on
 *   recovery. So sinkproof does not find a race with a much later event, a race inside a library,
 *   or a missing `volatile`.
 * - To save time, timers can fire late while the process sends nothing: by up to a sixteenth of
 *   that time, or half while no operator is open. This stretches a timeout that counts ticks
 *   instead of reading the clock, so one with ticks far below 128 ms can look like a hang.
 * - No test has a Python sink that uses `grpc.aio`, or the high-level clients of Spanner and
 *   Bigtable. */
#ifndef SIM_HOSTED_EXCHANGE_RESTART_H
#define SIM_HOSTED_EXCHANGE_RESTART_H

#include "sim/hosted/attempts/driver.h"

/* Before an operator opens. If no attempt is live, a crash or the tape may replace the process. */
void restart_prepare_open(const struct hosted_operator *op);

/* Let the threads of all earlier attempts end, and record which of them fell silent. */
void restart_clean_up(struct hosted *hosted);

#endif
