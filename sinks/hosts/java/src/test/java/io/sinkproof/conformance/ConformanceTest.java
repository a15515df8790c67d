package io.sinkproof.conformance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Compares the calls that {@link Recorded} logged under sinkproof with those of Flink. */
class ConformanceTest {
  private static final Pattern RESTORED_ITEMS = Pattern.compile("restoreWriter |commit ");

  private final Map<String, Integer> counts = new TreeMap<>();

  @Test
  void flinkMakesTheSameCalls() throws Exception {
    try (Stream<Path> files = Files.list(Path.of(System.getenv(Recorded.LOGS)))) {
      for (Path file : files.toList()) {
        for (List<String> run : splitRuns(Files.readAllLines(file))) {
          compare(replay(run));
        }
      }
    }
    System.out.println("same calls as Flink: " + counts);
    for (String kind : List.of("restores", "rescaled", "recommits", "retries")) {
      assertTrue(counts.containsKey(kind), "the runs had no " + kind);
    }
  }

  /** A run that sinkproof repeats has the same identifier, and opens its first operator again. */
  private static List<List<String>> splitRuns(List<String> lines) {
    List<List<String>> runs = new ArrayList<>();
    Operator first = null;
    for (String line : lines) {
      Operator operator = operatorOf(line);
      if (first == null
          || !operator.run().equals(first.run())
          || operator.number() != first.number()
              && operator.isWriter() == first.isWriter()
              && operator.task().equals(first.task())) {
        first = operator;
        runs.add(new ArrayList<>());
      }
      runs.get(runs.size() - 1).add(line);
    }
    return runs;
  }

  private static Operator operatorOf(String line) {
    return Operator.parse(line.substring(0, line.indexOf('\t')));
  }

  private List<FlinkTask> replay(List<String> lines) throws Exception {
    Map<Long, FlinkTask.Checkpoint> checkpoints = new HashMap<>();
    Map<Operator, FlinkTask> byTask = new HashMap<>();
    List<FlinkTask> tasks = new ArrayList<>();
    for (String line : lines) {
      Operator operator = operatorOf(line);
      if (!byTask.containsKey(operator.task())) {
        tasks.add(new FlinkTask(operator.task(), checkpoints));
        byTask.put(operator.task(), tasks.get(tasks.size() - 1));
        if (operator.restored() != 0) {
          count("restores", 1);
          int before = checkpoints.get(operator.restored()).writers().length;
          count("rescaled", before == operator.parallelism() ? 0 : 1);
          count("recommits", tasks.get(tasks.size() - 1).flinks().committer().size() - 1);
        }
      }
      String call = line.substring(line.indexOf('\t') + 1);
      byTask.get(operator.task()).replay(operator.isWriter(), call);
      count("calls", 1);
      count("retries", call.startsWith("commit") && !call.endsWith(" 0") ? 1 : 0);
    }
    for (FlinkTask task : tasks) {
      task.close();
    }
    count("runs", 1);
    return tasks;
  }

  /** A task that was replaced may have stopped between two calls of one action of Flink. */
  private static void compare(List<FlinkTask> tasks) {
    boolean rescaled = false;
    for (int i = 0; i < tasks.size(); i++) {
      FlinkTask task = tasks.get(i);
      rescaled |= task.task().parallelism() != tasks.get(0).task().parallelism();
      int subtask = task.task().subtask();
      boolean replaced =
          tasks.subList(i + 1, tasks.size()).stream()
              .map(FlinkTask::task)
              .anyMatch(later -> later.subtask() == subtask || later.parallelism() <= subtask);
      for (boolean isWriter : new boolean[] {true, false}) {
        List<String> ours = comparable(task.ours().of(isWriter), rescaled);
        List<String> flinks = comparable(task.flinks().of(isWriter), rescaled);
        int length = replaced ? Math.min(ours.size(), flinks.size()) : flinks.size();
        assertEquals(flinks.subList(0, length), ours, task.task().toString());
      }
    }
  }

  /** Flink merges the states and committables of several subtasks in hash order. */
  private static List<String> comparable(List<String> calls, boolean rescaled) {
    return calls.stream()
        .map(call -> rescaled && RESTORED_ITEMS.matcher(call).lookingAt() ? sorted(call) : call)
        .toList();
  }

  /** An item is a state, or a committable with its number of retries. */
  private static String sorted(String call) {
    String[] items = call.split("(?<=^commit) |(?<= \\d) |, |\\[|\\]");
    return Stream.of(items).sorted().toList().toString();
  }

  private void count(String kind, int number) {
    if (number > 0) {
      counts.merge(kind, number, Integer::sum);
    }
  }
}
