package io.sinkproof.flink.sql;

import io.sinkproof.jvm.Json;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.utils.LogicalTypeChecks;

/** The kinds of sample rows. Each gives a value of a column's type, as {@link Values} reads it. */
enum Samples {
  PLAIN,
  /** The ends of ranges, and characters that need escapes or several bytes. */
  EXTREME,
  /** NULL wherever it is allowed. */
  SPARSE,
  /** Empty texts and bytes, and zero. */
  EMPTY,
  /** Texts and bytes beyond the size of small buffers. */
  LONG,
  /** NULL inside arrays, maps and rows. */
  HOLLOW;

  private static final int LONG_SIZE = 1100;
  private static final int MICROSECOND_DIGITS = 6;

  private static final String AWKWARD_TEXT = "\u00e9\"\\\u20ac, '\n\uD83D\uDE00";

  /** Throws IllegalArgumentException for a type that has no sample and cannot be NULL. */
  Object of(LogicalType type) {
    if (this == SPARSE && type.isNullable()) {
      return null;
    }
    boolean extreme = this == EXTREME;
    long number = this == EMPTY ? 0 : 7;
    Samples inner = this == HOLLOW ? SPARSE : PLAIN;
    List<LogicalType> children = type.getChildren();
    return switch (type.getTypeRoot()) {
      case CHAR -> text(extreme ? AWKWARD_TEXT : "text", LogicalTypeChecks.getLength(type), true);
      case VARCHAR -> text(text(), LogicalTypeChecks.getLength(type), false);
      case BINARY -> new byte[LogicalTypeChecks.getLength(type)];
      case VARBINARY ->
          extreme
              ? new byte[] {(byte) 0xff}
              : text(text(), LogicalTypeChecks.getLength(type), false)
                  .getBytes(StandardCharsets.US_ASCII);
      case BOOLEAN -> !extreme;
      case TINYINT -> extreme ? Byte.MIN_VALUE : number;
      case SMALLINT -> extreme ? Short.MIN_VALUE : number;
      case INTEGER -> extreme ? Integer.MIN_VALUE : number;
      case BIGINT -> extreme ? Long.MAX_VALUE : number;
      case FLOAT, DOUBLE -> new BigDecimal(extreme ? "-1024.25" : "1.5");
      case DECIMAL -> {
        BigInteger limit = BigInteger.TEN.pow(LogicalTypeChecks.getPrecision(type));
        BigInteger digits = extreme ? BigInteger.ONE.subtract(limit) : BigInteger.valueOf(number);
        yield new BigDecimal(digits, LogicalTypeChecks.getScale(type));
      }
      case DATE -> extreme ? "2024-02-29" : "2026-01-02";
      case TIME_WITHOUT_TIME_ZONE -> extreme ? "23:59:59" : "03:04:05";
      case TIMESTAMP_WITHOUT_TIME_ZONE -> timestamp(type);
      case TIMESTAMP_WITH_LOCAL_TIME_ZONE -> timestamp(type) + "Z";
      case ARRAY -> extreme ? List.of() : listOf(inner.of(children.get(0)));
      case MAP -> extreme ? Map.of() : mapOf(children.get(0), inner.of(children.get(1)));
      case MULTISET -> extreme ? Map.of() : mapOf(children.get(0), 2L);
      case ROW -> {
        Map<String, Object> row = new LinkedHashMap<>();
        Samples each = this == HOLLOW ? SPARSE : this;
        ((RowType) type).getFields().forEach(f -> row.put(f.getName(), each.of(f.getType())));
        yield row;
      }
      default -> {
        if (!type.isNullable()) {
          throw new IllegalArgumentException("sinkproof cannot make values of the type " + type);
        }
        yield null;
      }
    };
  }

  String json(RowType type) {
    return new String(Json.toLine(of(type)), StandardCharsets.UTF_8);
  }

  private String text() {
    return switch (this) {
      case EXTREME -> AWKWARD_TEXT;
      case EMPTY -> "";
      case LONG -> "long text ".repeat(LONG_SIZE).substring(0, LONG_SIZE - 1) + ".";
      default -> "text";
    };
  }

  /** Few services store more than microseconds. */
  private String timestamp(LogicalType type) {
    int digits = Math.min(LogicalTypeChecks.getPrecision(type), MICROSECOND_DIGITS);
    return this == EXTREME
        ? "2024-02-29 23:59:59" + (digits == 0 ? "" : "." + "9".repeat(digits))
        : "2026-01-02 03:04:05";
  }

  /** Cuts the text to a length in characters, or also fills it up. */
  static String text(String text, int length, boolean isFixed) {
    int count = text.codePointCount(0, text.length());
    return count >= length
        ? text.substring(0, text.offsetByCodePoints(0, length))
        : text + "0".repeat(isFixed ? length - count : 0);
  }

  private static List<Object> listOf(Object element) {
    List<Object> list = new ArrayList<>();
    list.add(element);
    return list;
  }

  private static Map<String, Object> mapOf(LogicalType keyType, Object value) {
    Map<String, Object> map = new LinkedHashMap<>();
    Object key = PLAIN.of(keyType);
    if (key instanceof String || key instanceof Number) {
      map.put(key.toString(), value);
    }
    return map;
  }
}
