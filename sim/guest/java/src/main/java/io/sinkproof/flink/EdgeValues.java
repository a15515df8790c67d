package io.sinkproof.flink;

import io.sinkproof.Row;
import io.sinkproof.StreamUnderTest;
import io.sinkproof.jvm.Json;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds the empty, null and long values that the user's type of record cannot hold. No job can send
 * them to the sink, so sinkproof does not add them to the sample rows.
 */
final class EdgeValues {
  private static final int LONG_TEXT_SIZE = 1100;

  private EdgeValues() {}

  /** Returns, for each kind of value, the fields in which it makes {@code record} throw. */
  static Map<String, Object> unconvertible(StreamUnderTest<?> user) {
    Map<String, Object> contract = user.contract().toMap();
    if (!contract.containsKey("schema")
        || !(contract.get("rows") instanceof List<?> rows)
        || rows.isEmpty()) {
      return Map.of();
    }
    Map<String, Object> sample;
    try {
      sample = Json.parseObject(String.valueOf(rows.get(0)));
    } catch (IllegalArgumentException e) {
      return Map.of(); // sinkproof reports the invalid sample.
    }
    return Map.of(
        "empty", fieldsThatRefuse(user, sample, ""),
        "null", fieldsThatRefuse(user, sample, null),
        "long", fieldsThatRefuse(user, sample, "x".repeat(LONG_TEXT_SIZE)));
  }

  private static Map<String, Object> fieldsThatRefuse(
      StreamUnderTest<?> user, Map<String, Object> sample, String value) {
    Map<String, Object> refusing = new LinkedHashMap<>();
    for (String field : sample.keySet()) {
      Map<String, Object> row = new LinkedHashMap<>(sample);
      row.put(field, value);
      try {
        user.record(new Row(new String(Json.toLine(row), StandardCharsets.UTF_8).strip()));
      } catch (Exception e) {
        refusing.put(field, true);
      }
    }
    return refusing;
  }
}
