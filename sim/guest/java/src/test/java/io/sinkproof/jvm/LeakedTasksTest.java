package io.sinkproof.jvm;

import static java.util.concurrent.TimeUnit.DAYS;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import org.junit.jupiter.api.Test;

class LeakedTasksTest {
  /** Has the fields of Spanner's client. */
  private static final class Client {
    private final boolean isClosed;

    Client(boolean isClosed) {
      this.isClosed = isClosed;
    }

    final class MultiplexedSessionMaintainer {
      Future<?> start(ScheduledThreadPoolExecutor pool) {
        return pool.scheduleAtFixedRate(this::maintain, 1, 1, DAYS);
      }

      private void maintain() {
        assertFalse(isClosed);
      }
    }
  }

  private static void awaitIdle(ScheduledThreadPoolExecutor pool) throws Exception {
    Thread thread = pool.submit(Thread::currentThread).get();
    while (thread.getState() != Thread.State.TIMED_WAITING) {
      Thread.yield();
    }
  }

  @Test
  void onlyTheMaintainersOfClosedSpannerClientsAreCancelled() throws Exception {
    ScheduledThreadPoolExecutor pool = new ScheduledThreadPoolExecutor(1);
    try {
      final Future<?> closed = new Client(true).new MultiplexedSessionMaintainer().start(pool);
      final Future<?> open = new Client(false).new MultiplexedSessionMaintainer().start(pool);
      awaitIdle(pool);
      LeakedTasks.cancel(type -> false);
      assertTrue(closed.isCancelled());
      assertFalse(open.isCancelled());
    } finally {
      pool.shutdownNow();
    }
  }

  @Test
  void onlyPeriodicTasksOfOwnCodeAreCancelled() throws Exception {
    ScheduledThreadPoolExecutor pool = new ScheduledThreadPoolExecutor(1);
    try {
      final Future<?> own = pool.scheduleAtFixedRate(() -> {}, 1, 1, DAYS);
      final Future<?> once = pool.schedule(() -> {}, 1, DAYS);
      final Future<?> foreign = pool.scheduleAtFixedRate(new Thread(), 1, 1, DAYS);
      awaitIdle(pool);
      LeakedTasks.cancel(LeakedTasksTest.class::equals);
      assertTrue(own.isCancelled());
      assertFalse(once.isCancelled());
      assertFalse(foreign.isCancelled());
    } finally {
      pool.shutdownNow();
    }
  }
}
