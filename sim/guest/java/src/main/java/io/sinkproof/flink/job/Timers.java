package io.sinkproof.flink.job;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.flink.runtime.state.InternalPriorityQueue;
import org.apache.flink.streaming.api.operators.InternalTimer;
import org.apache.flink.streaming.api.operators.InternalTimerServiceImpl;
import org.apache.flink.streaming.runtime.tasks.ProcessingTimeService;

/**
 * The processing-time timers of a job. sinkproof does not wait for one that is hours away, but sets
 * the wall clock forward. Flink has scheduled the timer by the monotonic clock, so it must then be
 * told to look again. The public methods are called by the code that {@link JobPatcher} inserts.
 */
public final class Timers {
  /** What the timers have caused leaves the job in this time, before the clock jumps again. */
  private static final long PAUSE_MS = 1_000;

  /** A service ends with the thread of its task. */
  private record Service(Object timers, Thread task) {}

  private static final List<Service> SERVICES = new CopyOnWriteArrayList<>();
  private static final AtomicLong SHORTEST = new AtomicLong(Long.MAX_VALUE);

  private Timers() {}

  static void begin() {
    SERVICES.clear();
    SHORTEST.set(Long.MAX_VALUE);
  }

  /** Takes an InternalTimerServiceImpl. */
  public static void serviceStarts(Object timers) {
    SERVICES.add(new Service(timers, Thread.currentThread()));
  }

  /** Takes the time at which it is to fire. */
  public static void timerIsSet(long time) {
    SHORTEST.accumulateAndGet(delayOf(time), Math::min);
  }

  /** Returns the shortest delay in milliseconds with which a timer was set, or 0. */
  static long shortestDelay() {
    return SHORTEST.get() == Long.MAX_VALUE ? 0 : SHORTEST.get();
  }

  /** Fires those that are due. Returns the milliseconds until the next one, or 0 without any. */
  static long fire() throws InterruptedException {
    AtomicLong next = new AtomicLong(Long.MAX_VALUE);
    fireInTasks(new AtomicLong());
    Thread.sleep(PAUSE_MS);
    fireInTasks(next);
    Thread.sleep(2);
    return next.get() == Long.MAX_VALUE ? 0 : delayOf(next.get());
  }

  private static long delayOf(long time) {
    long now = System.currentTimeMillis();
    return time > now ? time - now : 1;
  }

  private static void fireInTasks(AtomicLong next) {
    for (Service service : SERVICES) {
      if (service.task().isAlive()) {
        Object clock = Members.field(service.timers(), "processingTimeService");
        ((ProcessingTimeService) clock).registerTimer(0, time -> fireDue(service.timers(), next));
      }
    }
  }

  private static void fireDue(Object timers, AtomicLong next) throws Exception {
    if (Members.field(timers, "nextTimer") instanceof Future<?> scheduled) {
      scheduled.cancel(false);
    }
    Method fire = InternalTimerServiceImpl.class.getDeclaredMethod("onProcessingTime", long.class);
    fire.setAccessible(true);
    try {
      fire.invoke(timers, System.currentTimeMillis());
    } catch (InvocationTargetException e) {
      throw e.getCause() instanceof Exception cause ? cause : e;
    }
    var queue = (InternalPriorityQueue<?>) Members.field(timers, "processingTimeTimersQueue");
    if (queue.peek() instanceof InternalTimer<?, ?> first) {
      next.accumulateAndGet(first.getTimestamp(), Math::min);
    }
  }
}
