package io.sinkproof.connect;

import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** What is odd about the key, value or headers of a record, as workload.odd names it. */
enum Oddity {
  NONE,
  KEY_NULL,
  KEY_EMPTY,
  KEY_LONG,
  KEY_REPEATED,
  VALUE_NULL,
  VALUE_EMPTY,
  ALL_NULL,
  HEADER_ABSENT,
  HEADER_NULL,
  HEADER_EMPTY,
  HEADER_LONG,
  HEADER_REPEATED;

  /** The name of an odd header. The headers that the settings ask for stay as they are. */
  static final String HEADER = "remark";

  private static final String LONG_TEXT = "x".repeat(5000);
  private static final long REPEATED_NUMBER = 800_000;

  /** Returns NONE for a part that sinkproof has changed itself, such as a field. */
  static Oddity named(Object name) {
    return Arrays.stream(values())
        .filter(it -> name instanceof String text && it.name().equalsIgnoreCase(text))
        .findAny()
        .orElse(NONE);
  }

  /** Takes a row, the fields of its key, and what encodes the key of a row. */
  byte[] key(
      Map<String, Object> row, List<String> fields, Function<Map<String, Object>, byte[]> encoder) {
    return switch (this) {
      case KEY_NULL, ALL_NULL -> null;
      case KEY_EMPTY -> new byte[0];
      case KEY_LONG, KEY_REPEATED -> {
        Map<String, Object> changed = new LinkedHashMap<>(row);
        fields.forEach(name -> changed.put(name, keyPart(Shape.valueAt(row, name))));
        yield encoder.apply(changed);
      }
      default -> encoder.apply(row);
    };
  }

  private Object keyPart(Object usual) {
    if (usual instanceof String text) {
      return this == KEY_LONG ? text + LONG_TEXT : "repeated";
    }
    return this == KEY_REPEATED && usual instanceof Long ? REPEATED_NUMBER : usual;
  }

  byte[] value(byte[] usual) {
    return switch (this) {
      case VALUE_NULL, ALL_NULL -> null;
      case VALUE_EMPTY -> new byte[0];
      default -> usual;
    };
  }

  boolean keepsHeaders() {
    return this != HEADER_ABSENT && this != ALL_NULL;
  }

  /** Returns the values of the headers with the name {@link #HEADER}. */
  List<String> headers() {
    return switch (this) {
      case HEADER_NULL -> Collections.singletonList(null);
      case HEADER_EMPTY -> List.of("");
      case HEADER_LONG -> List.of(LONG_TEXT);
      case HEADER_REPEATED -> List.of("first", "second");
      default -> List.of();
    };
  }
}
