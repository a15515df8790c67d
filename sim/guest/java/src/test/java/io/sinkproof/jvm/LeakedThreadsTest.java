package io.sinkproof.jvm;

import static java.util.concurrent.TimeUnit.DAYS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LeakedThreadsTest {
  private final ThreadGroup operator = new ThreadGroup("operator");
  private final List<Thread> threads = new ArrayList<>();
  private final List<Thread> frozen = new ArrayList<>();
  private final List<ScheduledThreadPoolExecutor> pools = new ArrayList<>();
  private final List<Future<?>> timers = new ArrayList<>();
  private final LeakedThreads leaked = new LeakedThreads(frozen::add);

  @AfterEach
  void endThreads() {
    pools.forEach(ScheduledThreadPoolExecutor::shutdownNow);
    threads.forEach(Thread::interrupt);
  }

  private void leavePool(ThreadGroup group) throws Exception {
    var pool = new ScheduledThreadPoolExecutor(1, work -> new Thread(group, work));
    pools.add(pool);
    timers.add(pool.scheduleAtFixedRate(() -> {}, 1, 1, DAYS));
    threads.add(pool.submit(Thread::currentThread).get());
  }

  private void leaveThreadInEachRound(Callable<?> work) {
    for (int round = 0; round < LeakedThreads.ROUNDS_OF_LEAK; round++) {
      Thread thread = new Thread(operator, new FutureTask<>(work));
      threads.add(thread);
      thread.start();
      while (thread.getState() != Thread.State.TIMED_WAITING) {
        Thread.yield();
      }
      leaked.silence(threads);
    }
  }

  @Test
  void poolsThatPileUpLoseTheirTimersAndThreadsButStillWork() throws Exception {
    for (int round = 0; round < LeakedThreads.ROUNDS_OF_LEAK; round++) {
      assertFalse(timers.stream().anyMatch(Future::isCancelled));
      leavePool(operator);
      leaked.silence(threads);
    }
    assertEquals(
        List.of(false, true, true, true), timers.stream().map(Future::isCancelled).toList());
    threads.get(1).join();
    assertEquals(7, pools.get(1).submit(() -> 7).get());
  }

  @Test
  void poolsThatAreKeptForEachEndpointAreLeftAlone() throws Exception {
    for (int round = 0; round < 3 * LeakedThreads.ROUNDS_OF_LEAK; round++) {
      leavePool(new ThreadGroup("endpoint " + round));
      leaked.silence(threads);
    }
    assertFalse(timers.stream().anyMatch(Future::isCancelled));
  }

  @Test
  void pollersThatPileUpAreFrozenExceptTheFirst() {
    leaveThreadInEachRound(() -> new LinkedBlockingQueue<>().poll(1, DAYS));
    assertEquals(List.of(false, true, true, true), threads.stream().map(frozen::contains).toList());
  }

  @Test
  void sleepersAreNotFrozenBecauseNothingCouldWakeThem() {
    leaveThreadInEachRound(
        () -> {
          DAYS.sleep(1);
          return null;
        });
    assertEquals(List.of(), frozen);
  }
}
