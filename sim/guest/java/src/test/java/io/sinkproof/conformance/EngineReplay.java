package io.sinkproof.conformance;

import io.sinkproof.jvm.Command;
import io.sinkproof.jvm.Json;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Stages on a MiniCluster the runs that the engine has made of {@code tasks.Recorded}, and requires
 * the same calls. It reads the host's log of commands, which also has the calls. A run is followed
 * up to its first step that cannot be staged, such as a crash within a checkpoint.
 */
public final class EngineReplay {
  private static final Set<String> ORDERS =
      Set.of(
          "open",
          "write",
          "barrier",
          "notify_complete",
          "notify_aborted",
          "end",
          "close",
          "kill",
          "reload");

  private final FlinkCluster cluster;
  private final Map<String, Integer> counts;
  private final List<Command> lines;

  /** By the number of an operator of the protocol. */
  private final Map<Long, Command> opened = new TreeMap<>();

  private final List<String> expected = new ArrayList<>();
  private int at;
  private int parallelism;
  private long completed;
  private long lastCheckpoint;
  private boolean isStopped = true;
  private Command current;

  /**
   * Whether the last step had all its effects before the next command, so that another can follow.
   */
  private boolean isSettled;

  private int stepStart;

  private EngineReplay(FlinkCluster cluster, List<Command> lines, Map<String, Integer> counts) {
    this.cluster = cluster;
    this.lines = lines;
    this.counts = counts;
  }

  /** Takes the log. Prints what was compared, and exits with 1 after a difference. */
  public static void main(String[] args) {
    Map<String, Integer> counts = new TreeMap<>();
    try {
      FlinkCluster cluster = new FlinkCluster();
      List<List<Command>> runs = new ArrayList<>();
      for (String line : Files.readAllLines(Path.of(args[0]))) {
        Command command = new Command(Json.parseObject(line));
        if (command.op().equals("run")) {
          runs.add(new ArrayList<>());
        } else if (ORDERS.contains(command.op()) || command.op().equals("call")) {
          runs.get(runs.size() - 1).add(command);
        }
      }
      for (List<Command> run : runs) {
        counts.merge("runs", 1, Integer::sum);
        new EngineReplay(cluster, run, counts).follow();
      }
    } catch (Exception | AssertionError e) {
      e.printStackTrace();
      System.exit(1);
    }
    System.out.println(counts);
    System.exit(0);
  }

  private void follow() throws Exception {
    Log.take();
    Log.beginStep();
    for (String step = stageNext(); step != null; step = stageNext()) {
      counts.merge(step, 1, Integer::sum);
      compare();
    }
    counts.merge("calls", expected.size(), Integer::sum);
    cluster.cancel();
  }

  /** Returns the kind of step, or null if the next one cannot be staged. */
  private String stageNext() throws Exception {
    if (ahead(1).isEmpty() || !isStopped && !isSettled) {
      return null;
    }
    Command next = ahead(1).get(0);
    if (isStopped && take("reload") != null) {
      return "new processes";
    } else if (isStopped) {
      return next.op().equals("open") ? submit(next) : null;
    }
    return switch (next.op()) {
      case "write" -> write(next);
      case "barrier" -> snapshot(next);
      case "end" -> end();
      default -> failOver();
    };
  }

  private String write(Command write) {
    take("write");
    if (expected.size()
        == stepStart) { // It is still being stored, and only a crash may come first.
      return ahead(1).stream().allMatch(it -> it.op().matches("close|kill")) ? "cut records" : null;
    }
    int subtask = opened.get(write.number("operator")).count("subtask");
    cluster.write(subtask, (String) Json.parseObject(write.text("row")).get("id"), null);
    isSettled = callsInStep("write .*") == 1;
    return "records";
  }

  private String end() throws Exception {
    if (take(each("end", "barrier", "notify_complete", "close")) == null) {
      return null;
    }
    cluster.finish();
    at = lines.size();
    return "ends";
  }

  private String submit(Command open) throws Exception {
    parallelism = open.count("parallelism");
    List<Command> step = open.number("snapshot") == completed ? take(each("open")) : null;
    if (step == null) {
      return null;
    }
    step.forEach(each -> opened.put(each.number("operator"), each));
    boolean resumes = current != null;
    boolean rescales = resumes && current.count("parallelism") != parallelism;
    cluster.submit(new Cluster.Submission(parallelism, false, open.flag("chained"), true), resumes);
    current = open;
    isStopped = false;
    isSettled = hasOpened();
    return rescales ? "rescales" : "submissions";
  }

  private String snapshot(Command barrier) throws Exception {
    String kind = barrier.text("kind");
    List<Command> step =
        switch (kind) {
          case "savepoint" -> take(each("barrier"));
          case "stop" -> take(each("barrier", "notify_complete", "close"));
          default -> take(each("barrier", "notify_complete"));
        };
    if (step == null) {
      return null;
    }
    cluster.snapshot(kind);
    completed = kind.equals("savepoint") ? completed : barrier.number("snapshot");
    isStopped = kind.equals("stop");
    isSettled =
        callsInStep("processElement summary .*") == parallelism
            && callsInStep("notify .*") == 2L * parallelism + 1;
    return kind + "s";
  }

  /** A task crashes, the others are cancelled, and the same JobManager starts all again. */
  private String failOver() throws Exception {
    List<Command> step = ahead(2 * parallelism);
    Command open = step.size() < 2 * parallelism ? null : step.get(parallelism);
    boolean isPlain =
        open != null
            && step.subList(0, parallelism).stream().allMatch(it -> it.op().matches("close|kill"))
            && step.subList(parallelism, step.size()).stream()
                .allMatch(it -> it.op().equals("open"))
            && open.count("parallelism") == parallelism
            && open.number("job_manager") == current.number("job_manager")
            && open.number("snapshot") == completed;
    if (!isPlain) {
      return null;
    }
    take(step.stream().map(Command::op).toArray(String[]::new));
    cluster.fail(0);
    step.subList(parallelism, step.size()).forEach(it -> opened.put(it.number("operator"), it));
    isSettled = hasOpened();
    return "failovers";
  }

  private boolean hasOpened() {
    return callsInStep("(restoreWriter|createWriter|createCommitter|initializeState) .*")
        == 5L * parallelism;
  }

  private long callsInStep(String pattern) {
    return expected.stream().skip(stepStart).filter(it -> it.matches("[^:]*: " + pattern)).count();
  }

  /** Returns each name once for each slot. */
  private String[] each(String... ops) {
    return List.of(ops).stream()
        .flatMap(op -> Collections.nCopies(parallelism, op).stream())
        .toArray(String[]::new);
  }

  private List<Command> ahead(int count) {
    return lines.stream().skip(at).filter(it -> !it.op().equals("call")).limit(count).toList();
  }

  /** If these commands come next, passes them and expects the calls up to the following one. */
  private List<Command> take(String... ops) {
    List<Command> step = ahead(ops.length);
    if (!step.stream().map(Command::op).toList().equals(List.of(ops))) {
      return null;
    }
    for (Command command : step) {
      if (command.op().equals("barrier")) {
        if (command.number("checkpoint") > lastCheckpoint + 1) {
          return null; // A crash came between the trigger of a checkpoint and its first barrier.
        }
        lastCheckpoint = command.number("checkpoint");
      }
    }
    stepStart = expected.size();
    for (int left = ops.length; at < lines.size(); at++) {
      Command line = lines.get(at);
      if (line.op().equals("call")) {
        expected.add(line.text("call"));
      } else if (left-- == 0) {
        break;
      }
    }
    return step;
  }

  /** The engine may give its next command before a task has done all that a step causes. */
  private void compare() throws InterruptedException {
    for (var ours : bySubtask(expected).entrySet()) {
      Object[] one = ours.getValue().toArray();
      Object[] other = Log.awaitCalls(ours.getKey(), one.length).toArray();
      int first = Arrays.mismatch(one, other);
      if (first >= 0 && (first < one.length || at == lines.size())) {
        throw new AssertionError(
            "run %d differs%n  host:  %s%n  Flink: %s"
                .formatted(counts.get("runs"), from(one, first), from(other, first)));
      }
    }
  }

  private static List<Object> from(Object[] calls, int first) {
    return Arrays.asList(calls).subList(Math.max(first - 1, 0), calls.length);
  }

  private static Map<String, List<String>> bySubtask(List<String> calls) {
    return calls.stream().collect(Collectors.groupingBy(call -> call.split(":")[0]));
  }
}
