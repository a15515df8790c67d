package io.sinkproof.connect;

import io.sinkproof.jvm.Refusal;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/** The topics that get records. sinkproof numbers their partitions together, a topic at a time. */
record Topics(List<String> names) {
  /** Most runs have no more partitions than this. */
  static final int MAX = 6;

  /** Returns the topics that --define TOPIC names, or else those of the settings. */
  static List<String> of(Map<String, String> config, Flags flags) throws Refusal {
    String pattern = config.getOrDefault("topics.regex", "").strip();
    String defined = flags.defined().get("TOPIC");
    boolean isListed = defined != null || pattern.isEmpty();
    List<String> names =
        isListed
            ? Settings.items(defined != null ? defined : config.getOrDefault("topics", ""))
            : RegexExamples.of(pattern).stream().filter(it -> it.matches("[\\w.-]+")).toList();
    if (names.isEmpty()) {
      throw new Refusal(
          isListed
              ? "the connector needs the setting \"topics\" or \"topics.regex\""
              : "name a topic that matches topics.regex, with --define TOPIC=NAME");
    }
    return names;
  }

  TopicPartition partition(int number) {
    return new TopicPartition(names.get(number % names.size()), number / names.size());
  }

  /** Returns -1 for a partition of another topic. */
  int number(String topic, int partition) {
    return names.contains(topic) ? partition * names.size() + names.indexOf(topic) : -1;
  }

  int number(TopicPartition it) {
    return number(it.topic(), it.partition());
  }

  /** Returns a partition's number, with its name if there are several topics. */
  String label(int number) {
    return names.size() == 1 || number < 0 ? "" + number : number + "=" + partition(number);
  }
}
