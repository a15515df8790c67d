package io.sinkproof.jvm;

import io.sinkproof.jvm.quirks.KafkaQuirks;
import java.io.DataInputStream;
import java.io.FileInputStream;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.ForkJoinWorkerThread;

/**
 * The source of all unseeded randomness. Each calling class has a sequence of its own, which starts
 * again with every run. A draw that a library makes only once per process therefore does not shift
 * the draws of the sink.
 */
public final class Seeds {
  private static final StackWalker STACK = walkerOfClasses();
  private static final long MULTIPLIER = 0xD1342543DE82EF95L;
  private static final ThreadLocal<Sequences> REPEATED = new ThreadLocal<>();
  private static final ThreadLocal<ThreadDraws> THREAD_DRAWS = new ThreadLocal<>();
  private static final int OFTEN = 16;

  private static volatile Sequences current = new Sequences(0);

  private Seeds() {}

  /** From Java 22 on, a walker can leave out the methods, which cost most. */
  private static StackWalker walkerOfClasses() {
    Set<StackWalker.Option> options = new HashSet<>();
    options.add(StackWalker.Option.RETAIN_CLASS_REFERENCE);
    if (Runtime.version().feature() >= 22) {
      options.add(StackWalker.Option.valueOf("DROP_METHOD_INFO"));
    }
    return StackWalker.getInstance(options);
  }

  public static void restart(long seed) {
    current = new Sequences(seed);
    Preemption.restart();
  }

  /** A worker has no host that could send a seed, but the shim's random bytes follow from one. */
  static void restartFromShim() throws IOException {
    try (DataInputStream random = new DataInputStream(new FileInputStream("/dev/urandom"))) {
      restart(random.readLong());
    }
  }

  static long seed() {
    return current.seed;
  }

  public static long next() {
    Sequences repeated = REPEATED.get();
    return (repeated == null ? current : repeated).next(caller());
  }

  /**
   * For ThreadLocalRandom, which some clients call in every turn of their I/O loop. Finding the
   * caller is slow, so a thread that has drawn often for one class gets a sequence of its own. That
   * of a ForkJoinPool does not, since earlier runs of the process decide which tasks it gets.
   */
  static long nextOnThread() {
    if (REPEATED.get() != null || Thread.currentThread() instanceof ForkJoinWorkerThread) {
      return next();
    }
    ThreadDraws draws = THREAD_DRAWS.get();
    if (draws == null || draws.run != current) {
      draws = new ThreadDraws(current);
      THREAD_DRAWS.set(draws);
    }
    return draws.next();
  }

  /** Draws from the sequence of this name instead of the caller's. */
  static long nextFor(String name) {
    return current.next(name);
  }

  static void fill(byte[] bytes) {
    new SplittableRandom(next()).nextBytes(bytes);
  }

  /** Within a run, every action that is passed here sees the same random values. */
  public static <V> V withRepeatedDraws(Callable<V> action) throws Exception {
    return withDraws(~current.seed, action);
  }

  /** The action sees the same random values in every run, so its result may be kept. */
  public static <V> V withFixedDraws(Callable<V> action) throws Exception {
    Preemption.suspend();
    try {
      return withDraws(0, action);
    } finally {
      Preemption.resume();
    }
  }

  /** Within one of the two above, the action sees values that also depend on the number. */
  public static <V> V withOtherDraws(long number, Callable<V> action) throws Exception {
    Sequences outer = REPEATED.get();
    return withDraws(new SplittableRandom(outer.seed * MULTIPLIER + number).nextLong(), action);
  }

  private static <V> V withDraws(long seed, Callable<V> action) throws Exception {
    Sequences outer = REPEATED.get();
    REPEATED.set(new Sequences(seed));
    try {
      return action.call();
    } finally {
      REPEATED.set(outer);
    }
  }

  /** Returns the innermost class on the stack that is not part of the JDK. */
  private static String caller() {
    return STACK.walk(
        frames ->
            frames
                .map(StackWalker.StackFrame::getDeclaringClass)
                .filter(type -> type.getNestHost() != Seeds.class && type.getClassLoader() != null)
                .findFirst()
                .map(Class::getName)
                .orElse(""));
  }

  private static final class ThreadDraws {
    private final Sequences run;
    private final Map<String, Integer> counts = new HashMap<>();
    private final boolean followsClock = KafkaQuirks.drawsInBusyLoop(Thread.currentThread());
    private SplittableRandom own;

    ThreadDraws(Sequences run) {
      this.run = run;
    }

    long next() {
      if (followsClock) {
        return new SplittableRandom(run.seed * MULTIPLIER + System.currentTimeMillis()).nextLong();
      }
      if (own != null) {
        return own.nextLong();
      }
      String caller = caller();
      if (counts.merge(caller, 1, Integer::sum) == OFTEN) {
        own = new SplittableRandom(run.next(caller));
      }
      return run.next(caller);
    }
  }

  private static final class Sequences {
    private final long seed;
    private final Map<String, SplittableRandom> byCaller = new HashMap<>();

    Sequences(long seed) {
      this.seed = seed;
    }

    synchronized long next(String caller) {
      return byCaller
          .computeIfAbsent(
              caller, name -> new SplittableRandom(seed * MULTIPLIER + name.hashCode()))
          .nextLong();
    }
  }
}
