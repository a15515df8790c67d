package io.sinkproof.host;

import java.util.concurrent.ExecutorService;
import org.apache.flink.api.common.operators.MailboxExecutor;
import org.apache.flink.streaming.api.TimerService;
import org.apache.flink.streaming.runtime.tasks.mailbox.MailboxMetricsController;

/**
 * Spares each task three threads that no operator sees. {@link CallPatcher} sends the calls of
 * Flink's task through the public method of the same name.
 */
public final class TaskCalls {
  private TaskCalls() {}

  /** Reads the channel state, of which there is none, or writes a snapshot to memory. */
  public static void execute(ExecutorService pool, Runnable work) {
    work.run();
  }

  /** The mailbox's latency would be measured in every second of virtual time. */
  public static void setupLatencyMeasurement(
      MailboxMetricsController metrics, TimerService timers, MailboxExecutor mailbox) {}
}
