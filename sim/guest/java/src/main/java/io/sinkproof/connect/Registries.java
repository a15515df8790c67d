package io.sinkproof.connect;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Replaces the converters that need a schema registry. They give a task structs with schemas, and
 * so does JsonConverter.
 */
final class Registries {
  /** Confluent's, Apicurio's and AWS Glue's, for Avro, Protobuf and JSON Schema. */
  private static final Pattern KNOWN =
      Pattern.compile(
          "(io\\.confluent\\..*)?(Avro|Protobuf|JsonSchema)Converter|.*registry\\..*Converter");

  private Registries() {}

  /** Returns those of "key.converter" and "value.converter" that need one. */
  static List<String> sides(Map<String, String> settings) {
    return Stream.of("key.converter", "value.converter")
        .filter(side -> settings.containsKey(side) && needsOne(settings, side))
        .toList();
  }

  static Map<String, String> replace(Map<String, String> given) {
    Map<String, String> settings = new TreeMap<>(given);
    for (String side : sides(given)) {
      settings.keySet().removeIf(key -> key.startsWith(side));
      settings.put(side, Settings.JSON);
    }
    return settings;
  }

  /** Files often keep the registry's address after a change to one of Kafka's own converters. */
  private static boolean needsOne(Map<String, String> settings, String side) {
    String type = settings.get(side).strip();
    boolean hasAddress =
        Settings.under(settings, side + ".").keySet().stream()
            .anyMatch(key -> key.contains("registry"));
    return KNOWN.matcher(type).matches()
        || hasAddress && type.contains(".") && !type.startsWith("org.apache.kafka.");
  }
}
