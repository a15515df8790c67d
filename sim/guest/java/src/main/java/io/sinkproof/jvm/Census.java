package io.sinkproof.jvm;

import io.sinkproof.jvm.quirks.KafkaQuirks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

/** Prepares the process for a count of its threads and descriptors, which looks for leaks. */
final class Census {
  private static final Set<String> WAITS_FOR_WORK =
      Set.of(
          "java.util.concurrent.ThreadPoolExecutor.getTask",
          "java.util.concurrent.ForkJoinPool.awaitWork");

  private static final int RISES = 3;
  private static final Path DESCRIPTORS = Path.of("/proc/self/fd");

  /** The threads of each kind at the last counts, oldest first. */
  private static final Deque<Map<String, Long>> COUNTS = new ArrayDeque<>();

  /** The threads and descriptors before the last collection of this run. */
  private static Set<String> collectedWith = Set.of();

  private Census() {}

  static void beginRun() {
    collectedWith = Set.of();
  }

  static Map<String, Object> take() {
    collectIfAnyIsNew();
    Map<Thread, StackTraceElement[]> threads = Thread.getAllStackTraces();
    long spare = spareWorkers(threads) - KafkaQuirks.closedAdminClients();
    String growing = growingKinds(threads.keySet());
    return Map.of("op", "census", "spare_threads", spare, "growing", growing);
  }

  /**
   * Some clients, such as the JDK's HttpClient, release their threads when they are collected. A
   * collection costs as much as a small run, and no count can have risen if nothing is new.
   */
  private static void collectIfAnyIsNew() {
    Set<String> held = new HashSet<>();
    Thread.getAllStackTraces().keySet().forEach(thread -> held.add("thread " + thread.getId()));
    for (String number : DESCRIPTORS.toFile().list()) {
      try {
        held.add(number + " " + Files.readSymbolicLink(DESCRIPTORS.resolve(number)));
      } catch (IOException e) {
        continue; // It was that of the listing.
      }
    }
    if (!collectedWith.containsAll(held)) {
      collectedWith = held;
      System.gc();
    }
  }

  /** Returns the kinds of threads that each of the last counts found more of, joined by dots. */
  private static String growingKinds(Set<Thread> threads) {
    Map<String, Long> counts = new TreeMap<>();
    for (Thread thread : threads) {
      counts.merge(kindOf(thread.getName()), 1L, Long::sum);
    }
    counts.merge(KafkaQuirks.THREAD_NAME, KafkaQuirks.closedAdminClients(), Long::sum);
    COUNTS.addLast(counts);
    if (COUNTS.size() > RISES + 1) {
      COUNTS.removeFirst();
    }
    return counts.keySet().stream().filter(Census::hasRisen).collect(Collectors.joining("."));
  }

  private static boolean hasRisen(String kind) {
    long before = -1;
    for (Map<String, Long> counts : COUNTS) {
      long count = counts.getOrDefault(kind, 0L);
      if (count <= before) {
        return false;
      }
      before = count;
    }
    return true;
  }

  /** "pool-3-thread-1" gives "pool". A part with a digit may be a random id. */
  static String kindOf(String name) {
    String kind = name.replaceFirst("(?s)([A-Za-z]+[0-9]+[A-Za-z]|[0-9|(\\[#]).*", "");
    kind = kind.replaceFirst("[^A-Za-z]+$", "");
    return kind.isEmpty() ? "unnamed" : kind;
  }

  /** The idle workers of a pool wait on the same object, and count as one thread. */
  private static long spareWorkers(Map<Thread, StackTraceElement[]> threads) {
    List<Object> pools =
        threads.entrySet().stream()
            .filter(thread -> Arrays.stream(thread.getValue()).anyMatch(Census::waitsForWork))
            .map(thread -> LockSupport.getBlocker(thread.getKey()))
            .filter(Objects::nonNull)
            .toList();
    return pools.size() - pools.stream().distinct().count();
  }

  private static boolean waitsForWork(StackTraceElement frame) {
    return WAITS_FOR_WORK.contains(frame.getClassName() + "." + frame.getMethodName());
  }
}
