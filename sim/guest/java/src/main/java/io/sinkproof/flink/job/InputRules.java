package io.sinkproof.flink.job;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What the settings of a job's Kafka clients and of its cluster put at risk. A conflict fails the
 * check, as it does for a sink alone; see setup/services/kafka/breaches.c.
 */
final class InputRules {
  private static final int NAMES_MAX = 6;

  private final Graph graph;
  private final Map<String, Object> report;

  /** The rules add their lines to the graph, and their other results to its report. */
  InputRules(Graph graph, Map<String, Object> report) {
    this.graph = graph;
    this.report = report;
  }

  void seeSource(String name, Object code) {
    KafkaSettings kafka = KafkaSettings.of(code);
    if (kafka == null) {
      return;
    }
    if (kafka.readsAbortedRows()) {
      report.putIfAbsent("uncommitted", name);
    }
    if (kafka.ignoresNewPartitions()) {
      graph.add("partitions", name + " does not look for new partitions", false);
    }
  }

  /** Takes the time between checkpoints in milliseconds, or 0. */
  void seeSink(String name, Object code, long interval) {
    KafkaSettings kafka = KafkaSettings.of(code);
    if (kafka == null) {
      return;
    }
    if (kafka.get("acks").matches("[01]")) {
      conflict(
          "%s has acks=%s, but its delivery guarantee needs acks=all: a leader can fail before its"
              + " followers have a batch",
          name, kafka.get("acks"));
    }
    long timeout = SinkKind.declaresExactlyOnce(code) ? kafka.transactionTimeout() : 0;
    if (timeout > 0 && timeout <= interval) {
      conflict(
          "transaction.timeout.ms of %s (%d) is not above the time between checkpoints (%d ms), so"
              + " Kafka aborts checkpointed rows",
          name, timeout, interval);
    } else if (timeout > KafkaSettings.BROKER_TIMEOUT_MAX_MS) {
      graph.add(
          "timeout",
          "%s has transaction.timeout.ms=%d, which a default broker refuses; it allows %d"
              .formatted(name, timeout, KafkaSettings.BROKER_TIMEOUT_MAX_MS),
          true);
    }
  }

  private void conflict(String format, Object... values) {
    report.putIfAbsent("conflict", format.formatted(values));
  }

  /** Takes all settings that the user has given the cluster, and the keys that no run has. */
  static void describeCluster(
      Graph graph, Map<String, String> given, Set<String> dropped, boolean hasFolder) {
    List<String> names = new ArrayList<>(dropped);
    names.sort(Comparator.naturalOrder());
    if (!names.isEmpty()) {
      String more =
          names.size() > NAMES_MAX ? " and %d more".formatted(names.size() - NAMES_MAX) : "";
      graph.add(
          "left out",
          String.join(", ", names.subList(0, Math.min(names.size(), NAMES_MAX))) + more,
          false);
    }
    if (!graph.takesCheckpoints()) {
      return;
    }
    String type = given.getOrDefault("high-availability.type", given.get("high-availability"));
    List<String> lacks = new ArrayList<>();
    if (!hasFolder) {
      lacks.add("no checkpoint folder");
    }
    if (type == null || type.equalsIgnoreCase("none")) {
      lacks.add("no high availability");
    }
    String text = "after a crash, it is taken to resume from its latest checkpoint";
    // Without any settings, those of the cluster are simply not known.
    boolean isDoubtful = !given.isEmpty() && !lacks.isEmpty();
    graph.add(
        "recovery",
        isDoubtful ? text + ", although its settings have " + String.join(" and ", lacks) : text,
        isDoubtful);
  }
}
