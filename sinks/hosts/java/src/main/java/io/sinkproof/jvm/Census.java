package io.sinkproof.jvm;

import io.sinkproof.jvm.quirks.KafkaQuirks;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;

/** Prepares the process for a count of its threads and descriptors, which looks for leaks. */
final class Census {
  private static final Set<String> WAITS_FOR_WORK =
      Set.of(
          "java.util.concurrent.ThreadPoolExecutor.getTask",
          "java.util.concurrent.ForkJoinPool.awaitWork");

  private Census() {}

  /** Some clients, such as the JDK's HttpClient, release their threads when they are collected. */
  static Map<String, Object> take() {
    System.gc();
    long spare = spareWorkers() - KafkaQuirks.closedAdminClients();
    return Map.of("op", "census", "spare_threads", spare);
  }

  /** The idle workers of a pool wait on the same object, and count as one thread. */
  private static long spareWorkers() {
    List<Object> pools =
        Thread.getAllStackTraces().entrySet().stream()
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
