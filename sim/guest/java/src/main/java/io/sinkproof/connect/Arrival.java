package io.sinkproof.connect;

import io.sinkproof.jvm.Json;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.sink.SinkRecord;

/**
 * A record as the task gets it.
 *
 * @param row its value; if that is still one of our change events, the new row in it
 */
record Arrival(SinkRecord record, Object row) {
  static Arrival of(SinkRecord record, Shape shape) {
    Object value = record.value();
    boolean isEvent = shape.isChangeEvent() && isEvent(value);
    if (isEvent && value instanceof Struct event) {
      return new Arrival(record, event.get(Shape.AFTER));
    }
    return new Arrival(record, isEvent ? Shape.valueAt(opened(value), Shape.AFTER) : value);
  }

  Encoder.Form form() {
    Encoder.Form other = record.value() instanceof Map ? Encoder.Form.MAP : Encoder.Form.TEXT;
    return record.value() instanceof Struct ? Encoder.Form.STRUCT : other;
  }

  /** Returns the schema of the row, or null if that has no fields. */
  Schema schema() {
    return row instanceof Struct struct
        ? struct.schema()
        : row instanceof Map ? TypedData.of(row, null).build() : null;
  }

  Schema keySchema() {
    Schema own = record.keySchema();
    return own != null ? own : TypedData.of(record.key(), null).build();
  }

  /** Returns the row's values at all depths, by their paths. */
  Map<String, Object> values() {
    Map<String, Object> values = new LinkedHashMap<>();
    collect("", TypedData.comparable(row), values);
    return values;
  }

  private static void collect(String prefix, Object value, Map<String, Object> values) {
    if (opened(value) instanceof Map<?, ?> object) {
      object.forEach((name, member) -> values.put(prefix + name, member));
      object.forEach((name, member) -> collect(prefix + name + ".", member, values));
    }
  }

  private static boolean isEvent(Object value) {
    return opened(TypedData.comparable(value)) instanceof Map<?, ?> object
        && object.keySet().containsAll(Set.of("op", "ts_ms"))
        && (object.containsKey("before") || object.containsKey(Shape.AFTER));
  }

  /** Returns the object that a text holds, or else the value itself. */
  private static Object opened(Object value) {
    Object text = value instanceof byte[] bytes ? new String(bytes, StandardCharsets.UTF_8) : value;
    try {
      return text instanceof String json && json.startsWith("{")
          ? TypedData.comparable(Json.parseObject(json))
          : value;
    } catch (IllegalArgumentException e) {
      return value;
    }
  }
}
