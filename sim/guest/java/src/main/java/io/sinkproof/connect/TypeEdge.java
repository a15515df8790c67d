package io.sinkproof.connect;

import io.sinkproof.connect.FieldType.Kind;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/** The values at which conversions tend to break. Saved failures number them in this order. */
enum TypeEdge {
  USUAL,
  ZERO,
  LOW,
  HIGH,
  NULL,
  INFINITY,
  NEGATIVE_INFINITY,
  NULL_PART,
  EMPTY_PART,
  MANY_PARTS;

  /** More than a byte can count. */
  private static final int MANY = 300;

  boolean appliesTo(Kind kind) {
    return this == NULL ? kind != Kind.STRUCT : valueOf(kind) != null;
  }

  /** Returns false if destinations store it in different ways, as with NULL for an empty array. */
  boolean isComparable(Kind kind) {
    boolean isScalar = kind != Kind.ARRAY && kind != Kind.MAP && kind != Kind.BYTES;
    return this == USUAL || isScalar && compareTo(INFINITY) < 0;
  }

  /** Returns the value as a row has it. */
  Object valueOf(Kind kind) {
    boolean isFloat = kind == Kind.FLOAT32 || kind == Kind.FLOAT64;
    return switch (this) {
      case USUAL -> kind == Kind.STRING || kind == Kind.INT64 ? null : kind.sample;
      case ZERO -> zeroOf(kind);
      case LOW, HIGH -> endsOf(kind).isEmpty() ? null : endsOf(kind).get(this == LOW ? 0 : 1);
      case NULL -> null;
      case INFINITY -> isFloat ? "Infinity" : null;
      case NEGATIVE_INFINITY -> isFloat ? "-Infinity" : null;
      case NULL_PART -> withPart(kind, null);
      case EMPTY_PART -> withPart(kind, "");
      case MANY_PARTS -> kind == Kind.ARRAY ? Collections.nCopies(MANY, "a") : null;
    };
  }

  /** An element or a member has this value. Returns null for a type that has no parts. */
  private static Object withPart(Kind kind, String part) {
    return switch (kind) {
      case ARRAY -> Arrays.asList("a", part, "b");
      case MAP -> Collections.singletonMap("k", part);
      case STRUCT -> Collections.singletonMap("part", part);
      default -> null;
    };
  }

  private static Object zeroOf(Kind kind) {
    return switch (kind) {
      case INT8, INT16, INT32, INT64 -> 0L;
      case FLOAT32, FLOAT64, DECIMAL -> new BigDecimal("0.0");
      case BOOLEAN -> false;
      case STRING, BYTES -> "";
      case DATE -> "1970-01-01";
      case TIME -> "00:00:00";
      case TIMESTAMP -> "1970-01-01T00:00:00Z";
      case ARRAY -> List.of();
      case MAP -> Map.of();
      case STRUCT -> null;
    };
  }

  /** Each fraction is exact in its type, so no rounding can be mistaken for corruption. */
  private static List<?> endsOf(Kind kind) {
    return switch (kind) {
      case INT8 -> List.of(-1L, (long) Byte.MAX_VALUE);
      case INT16 -> List.of(-1L, (long) Short.MAX_VALUE);
      case INT32 -> List.of((long) Integer.MIN_VALUE, (long) Integer.MAX_VALUE);
      case INT64 -> List.of(Long.MIN_VALUE, Long.MAX_VALUE);
      case FLOAT32 -> List.of(new BigDecimal("-0.03125"), new BigDecimal("1.0E+10"));
      case FLOAT64 -> List.of(new BigDecimal("-0.0009765625"), new BigDecimal("1.0E+22"));
      case DECIMAL -> List.of(new BigDecimal("-0.25"), new BigDecimal("123456789012.75"));
      case DATE -> List.of("1969-12-31", "9999-12-31");
      case TIME -> List.of("00:00:01", "23:59:59");
      case TIMESTAMP -> List.of("1969-12-31T23:59:59.999Z", "9999-12-31T23:59:59.999Z");
      case BOOLEAN, STRING, BYTES, ARRAY, MAP, STRUCT -> List.of();
    };
  }
}
