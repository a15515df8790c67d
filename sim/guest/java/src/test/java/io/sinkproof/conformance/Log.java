package io.sinkproof.conformance;

import io.sinkproof.jvm.CommandLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.flink.api.common.TaskInfo;

/** The calls that each subtask of each recording operator has seen, over all its attempts. */
final class Log {
  private static final long PATIENCE_MS = 60_000;
  private static final Map<String, List<String>> CALLS = new TreeMap<>();
  private static final List<String> RECENT = new ArrayList<>();

  private Log() {}

  static Consumer<String> of(String operator, TaskInfo task) {
    return call -> add(operator + task.getIndexOfThisSubtask(), call);
  }

  static synchronized void add(String subtask, String call) {
    CALLS.computeIfAbsent(subtask, key -> new ArrayList<>()).add(subtask + ": " + call);
    RECENT.add(call);
    CommandLog.add(Map.of("op", "call", "call", subtask + ": " + call));
    Log.class.notifyAll();
  }

  static synchronized void beginStep() {
    RECENT.clear();
  }

  /** Waits until so many calls of this step match. */
  static synchronized void await(int count, String pattern) throws InterruptedException {
    long deadline = System.currentTimeMillis() + PATIENCE_MS;
    while (RECENT.stream().filter(call -> call.matches(pattern)).count() < count) {
      if (System.currentTimeMillis() >= deadline) {
        throw new IllegalStateException("expected " + count + " of " + pattern + " in " + RECENT);
      }
      Log.class.wait(PATIENCE_MS);
    }
  }

  /** Returns the calls of a subtask once there are so many, or when no more come. */
  static synchronized List<String> awaitCalls(String subtask, int count)
      throws InterruptedException {
    long deadline = System.currentTimeMillis() + PATIENCE_MS;
    while (CALLS.getOrDefault(subtask, List.of()).size() < count
        && System.currentTimeMillis() < deadline) {
      Log.class.wait(PATIENCE_MS);
    }
    return List.copyOf(CALLS.getOrDefault(subtask, List.of()));
  }

  static synchronized List<String> take() {
    List<String> all = CALLS.values().stream().flatMap(List::stream).toList();
    CALLS.clear();
    return all;
  }
}
