package io.sinkproof;

import io.sinkproof.jvm.Json;
import java.math.BigDecimal;
import java.util.Map;
import org.apache.flink.types.RowKind;

/** An input row: a JSON object. For a typed record, give {@link #json} to your own JSON library. */
public final class Row {
  private final String json;
  private final RowKind kind;
  private Map<String, Object> fields;

  /** Takes the text of a JSON object. */
  public Row(String json) {
    this(json, RowKind.INSERT);
  }

  /** Takes a change of a changelog. */
  public Row(String json, RowKind kind) {
    this.json = json;
    this.kind = kind;
  }

  /** Returns {@code INSERT}, unless the contract declares a {@link Changelog}. */
  public RowKind kind() {
    return kind;
  }

  /** Returns the row as JSON text. */
  public String json() {
    return json;
  }

  /** Returns the fields. A value is a String, Long, BigDecimal, Boolean, List, Map or null. */
  public Map<String, Object> fields() {
    if (fields == null) {
      fields = Json.parseObject(json);
    }
    return fields;
  }

  /** Returns a text field, which must be present. */
  public String text(String name) {
    return field(name, String.class, "text");
  }

  /** Returns an integer field, which must be present. */
  public long integer(String name) {
    return field(name, Long.class, "integer");
  }

  /** Returns a numeric field, which must be present. */
  public BigDecimal number(String name) {
    return new BigDecimal(field(name, Number.class, "numeric").toString());
  }

  /** Returns a boolean field, which must be present. */
  public boolean bool(String name) {
    return field(name, Boolean.class, "boolean");
  }

  @Override
  public String toString() {
    return json;
  }

  private <V> V field(String name, Class<V> type, String kind) {
    Object value = fields().get(name);
    if (!type.isInstance(value)) {
      throw new IllegalArgumentException(
          "the row has no %s field %s; its fields are %s".formatted(kind, name, fields.keySet()));
    }
    return type.cast(value);
  }
}
