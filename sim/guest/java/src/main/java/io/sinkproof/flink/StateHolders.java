package io.sinkproof.flink;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.sinkproof.jvm.Command;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.flink.runtime.checkpoint.OperatorSubtaskState;
import org.apache.flink.runtime.checkpoint.TaskStateSnapshot;
import org.apache.flink.runtime.jobgraph.JobVertex;
import org.apache.flink.runtime.state.StreamStateHandle;
import org.apache.flink.streaming.api.graph.StreamConfig;

/** Finds the operators whose state had a lost row, or the name of its file, for the report. */
final class StateHolders {
  private record Task(JobVertex vertex, TaskStateSnapshot state) {}

  private static final NavigableMap<Long, List<Task>> BY_SNAPSHOT = new TreeMap<>();

  private StateHolders() {}

  static synchronized void add(long snapshot, JobVertex vertex, TaskStateSnapshot state) {
    if (state != null) {
      BY_SNAPSHOT.computeIfAbsent(snapshot, key -> new ArrayList<>()).add(new Task(vertex, state));
    }
  }

  static synchronized void clear() {
    BY_SNAPSHOT.clear();
  }

  /** Answers the command {@code holders} with the last snapshot that has the text, if any does. */
  static synchronized Map<String, Object> find(Command command) {
    String text = command.text("text");
    String bytes = new String(text.getBytes(UTF_8), ISO_8859_1);
    List<?> completed = (List<?>) command.keys().get("snapshots");
    for (long snapshot : BY_SNAPSHOT.descendingKeySet()) {
      if (!completed.contains(snapshot)) {
        continue;
      }
      TreeSet<String> names = new TreeSet<>();
      for (Task task : BY_SNAPSHOT.get(snapshot)) {
        new StreamConfig(task.vertex().getConfiguration())
                .getTransitiveChainedTaskConfigsWithSelf(StateHolders.class.getClassLoader())
                .values()
                .stream()
                .filter(
                    it -> has(task.state().getSubtaskStateByOperatorID(it.getOperatorID()), bytes))
                .forEach(it -> names.add(it.getOperatorName()));
      }
      if (!names.isEmpty()) {
        String all = String.join(" and ", names);
        String between = names.size() > 1 ? "" : asPartOfId(all);
        return Map.of(
            "op",
            "holders",
            "text",
            text,
            "snapshot",
            snapshot,
            "operators",
            all,
            "between",
            between);
      }
    }
    return Map.of("op", "holders");
  }

  /** Returns an empty text for a writer or a committer, whose calls the journal shows. */
  private static String asPartOfId(String operator) {
    String name = Translator.plainName(operator).replaceAll(".*: ", "");
    return name.matches("(?i).*(writer|committer).*") ? "" : name;
  }

  private static boolean has(OperatorSubtaskState state, String bytes) {
    return state != null
        && Stream.concat(
                state.getManagedOperatorState().stream(), state.getManagedKeyedState().stream())
            .filter(StreamStateHandle.class::isInstance)
            .flatMap(handle -> ((StreamStateHandle) handle).asBytesIfInMemory().stream())
            .anyMatch(data -> new String(data, ISO_8859_1).contains(bytes));
  }
}
