package io.sinkproof.jvm;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.RunnableScheduledFuture;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * Silences the pools and threads that libraries have leaked in earlier runs. Leaks are counted
 * within a run, so this hides none.
 *
 * <p>A library may also keep a pool for all its clients, or one for each endpoint. It then starts
 * that only once. So a kind counts as leaked when the same operator has left a new one behind again
 * and again. The first ones of each kind are left alone, and the others still take new work.
 */
final class LeakedThreads {
  static final int ROUNDS_OF_LEAK = 4;

  /** A round ends with each call of {@link #silence}. */
  private record Origin(String kind, ThreadGroup operator, long round) {}

  private record Source(String kind, ThreadGroup operator) {}

  private final Consumer<Thread> freezer;

  /** The keys are pools, and threads outside of pools. */
  private final Map<Object, Origin> origins = new WeakHashMap<>();

  private final Map<String, Long> firstRounds = new HashMap<>();
  private final Set<String> leakedKinds = new HashSet<>();
  private long round;

  /** The freezer gets the threads that wait for a condition with a timeout. */
  LeakedThreads(Consumer<Thread> freezer) {
    this.freezer = freezer;
  }

  /** No operator may be running. */
  void silence(Iterable<Thread> threads) {
    round++;
    Map<Object, Origin> alive = new WeakHashMap<>();
    for (Thread thread : threads) {
      Object owner = LeakedTasks.poolOf(thread) instanceof ThreadPoolExecutor pool ? pool : thread;
      alive.put(owner, origins.computeIfAbsent(owner, any -> originOf(owner, thread)));
    }
    findLeakedKinds(alive.values());
    alive.forEach(
        (owner, origin) -> {
          if (leakedKinds.contains(origin.kind) && origin.round > firstRounds.get(origin.kind)) {
            silenceOne(owner);
          }
        });
  }

  private Origin originOf(Object owner, Thread thread) {
    Object work =
        owner instanceof ThreadPoolExecutor pool
            ? LeakedTasks.taskOf(pool.getQueue().peek())
            : LeakedTasks.targetOf(thread);
    Class<?> type = (work == null ? owner : work).getClass();
    String kind = Census.kindOf(thread.getName()) + " " + type.getNestHost().getName();
    firstRounds.putIfAbsent(kind, round);
    return new Origin(kind, thread.getThreadGroup(), round);
  }

  private void findLeakedKinds(Iterable<Origin> alive) {
    Map<Source, Set<Long>> rounds = new HashMap<>();
    for (Origin origin : alive) {
      Set<Long> ofSource =
          rounds.computeIfAbsent(new Source(origin.kind, origin.operator), any -> new HashSet<>());
      if (ofSource.add(origin.round) && ofSource.size() == ROUNDS_OF_LEAK) {
        leakedKinds.add(origin.kind);
      }
    }
  }

  private void silenceOne(Object owner) {
    if (owner instanceof ThreadPoolExecutor pool) {
      pool.getQueue().removeIf(LeakedThreads::cancelIfPeriodic);
      if (pool.getQueue().isEmpty()) {
        pool.setKeepAliveTime(1, TimeUnit.MILLISECONDS);
        pool.allowCoreThreadTimeOut(true);
      }
    } else if (owner instanceof Thread thread
        && thread.getState() == Thread.State.TIMED_WAITING
        && LockSupport.getBlocker(thread) instanceof Condition) {
      freezer.accept(thread);
    }
  }

  private static boolean cancelIfPeriodic(Runnable queued) {
    return queued instanceof RunnableScheduledFuture<?> future
        && future.isPeriodic()
        && (future.cancel(false) || future.isDone());
  }
}
