package io.sinkproof.connect;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Says which of the user's settings are used. None of them is an address or a credential. */
final class Settings {
  static final String JSON = "org.apache.kafka.connect.json.JsonConverter";

  private static final String OF_CONSUMER =
      "(max\\.poll\\.(records|interval\\.ms)|partition\\.assignment\\.strategy|group\\.protocol"
          + "|enable\\.auto\\.commit|auto\\.offset\\.reset)";
  private static final Pattern OF_WORKER =
      Pattern.compile(
          "(key|value|header)\\.converter(\\..*)?|offset\\.flush\\.(interval|timeout)\\.ms"
              + "|task\\.shutdown\\.graceful\\.timeout\\.ms|consumer\\."
              + OF_CONSUMER);
  private static final Pattern UNUSED =
      Pattern.compile(
          "(consumer|producer|admin)\\.override\\.(?!"
              + OF_CONSUMER
              + "$).*|config\\.providers.*"
              + "|(?i:.*(credentials?|keyfile)([._].*)?)");
  private static final Pattern SECRET =
      Pattern.compile("(?i)(?!transforms\\.).*(password|secret|token|(api|access|secret)[._]?key)");

  private Settings() {}

  /** Returns the entries whose keys have the prefix, without it. */
  static Map<String, String> under(Map<String, String> all, String prefix) {
    Map<String, String> part = new TreeMap<>();
    all.forEach(
        (key, value) -> {
          if (key.startsWith(prefix)) {
            part.put(key.substring(prefix.length()), value);
          }
        });
    return part;
  }

  /** Returns the distinct items of a list with commas. */
  static List<String> items(String list) {
    Stream<String> items = Stream.of(list.split(",")).map(String::strip);
    return items.filter(item -> !item.isEmpty()).distinct().toList();
  }

  /** Returns the user's keys that have another value, or none, in the settings that are used. */
  static List<String> changed(Map<String, String> given, Map<String, String> used) {
    return given.keySet().stream().filter(key -> !given.get(key).equals(used.get(key))).toList();
  }

  static Map<String, String> ofConnector(Map<String, String> given) {
    Map<String, String> used = new TreeMap<>(given);
    used.keySet().removeIf(key -> !key.startsWith("transforms.") && UNUSED.matcher(key).matches());
    used.replaceAll((key, value) -> SECRET.matcher(key).matches() ? "none" : value);
    return used;
  }

  /** Converters default to those of config/connect-distributed.properties in Kafka. */
  static Map<String, String> ofWorker(Map<String, String> given, String valueConverter) {
    Map<String, String> used = new TreeMap<>(given);
    used.keySet().removeIf(key -> !OF_WORKER.matcher(key).matches());
    used.putIfAbsent("key.converter", JSON);
    used.putIfAbsent("value.converter", valueConverter);
    return used;
  }

  /** Returns the settings of the task's consumer. */
  static Map<String, String> ofConsumer(Map<String, String> worker, Map<String, String> connector) {
    Map<String, String> settings = under(worker, "consumer.");
    settings.putAll(under(connector, "consumer.override."));
    return settings;
  }

  /** Returns the worker's settings with the converters that the connector's task gets. */
  static Map<String, String> withConverters(
      Map<String, String> worker, Map<String, String> connector) {
    Map<String, String> settings = new TreeMap<>(worker);
    for (String side : new String[] {"key.converter", "value.converter", "header.converter"}) {
      if (connector.containsKey(side)) {
        settings.keySet().removeIf(key -> key.startsWith(side));
        under(connector, side).forEach((rest, value) -> settings.put(side + rest, value));
      }
    }
    return settings;
  }
}
