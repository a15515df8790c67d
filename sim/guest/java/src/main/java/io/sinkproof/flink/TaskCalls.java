package io.sinkproof.flink;

import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import org.apache.flink.api.common.operators.MailboxExecutor;
import org.apache.flink.streaming.runtime.tasks.TimerService;
import org.apache.flink.streaming.runtime.tasks.mailbox.MailboxMetricsController;

/**
 * Spares each task the threads and wake-ups that no operator sees. {@link CallPatcher} sends the
 * calls of Flink's task through the public method of the same name.
 */
public final class TaskCalls {
  private static final AtomicLong STATE_HANDLES = new AtomicLong();

  private TaskCalls() {}

  /** Reads the channel state, of which there is none, or writes a snapshot to memory. */
  public static void execute(ExecutorService pool, Runnable work) {
    work.run();
  }

  /** It would start a thread for each snapshot, to close files that were left open. */
  public static void initializeSafetyNetForThread() {}

  /** Names a state handle. A seeded draw would have to walk the stack. */
  public static UUID randomUUID() {
    return new UUID(0, STATE_HANDLES.incrementAndGet());
  }

  /** The mailbox's latency would be measured in every second of virtual time. */
  public static void setupLatencyMeasurement(
      MailboxMetricsController metrics, TimerService timers, MailboxExecutor mailbox) {}

  /** An empty mailbox would wake every second, although each new mail signals it. */
  public static boolean await(Condition notEmpty, long time, TimeUnit unit)
      throws InterruptedException {
    notEmpty.await();
    return true;
  }
}
