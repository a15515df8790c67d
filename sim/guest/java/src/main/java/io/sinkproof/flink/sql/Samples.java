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
  /** Texts and bytes beyond the size of small buffers, and the other ends of ranges. */
  LONG,
  /** NULL inside arrays, maps and rows. */
  HOLLOW;

  static final int MICROSECOND_DIGITS = 6;

  private static final int LONG_SIZE = 1100;
  private static final String AWKWARD_TEXT = "\u00e9\"\\\u20ac, '\n\uD83D\uDE00";

  /** Few services store more than microseconds. */
  Object of(LogicalType type) {
    return of(type, MICROSECOND_DIGITS);
  }

  /**
   * Throws IllegalArgumentException for a type that has no sample and cannot be NULL.
   *
   * @param timeDigits how many digits of a second the destination keeps
   */
  Object of(LogicalType type, int timeDigits) {
    if (this == SPARSE && type.isNullable()) {
      return null;
    }
    boolean extreme = this == EXTREME;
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
      case TINYINT -> number(Byte.MIN_VALUE, Byte.MAX_VALUE);
      case SMALLINT -> number(Short.MIN_VALUE, Short.MAX_VALUE);
      case INTEGER -> number(Integer.MIN_VALUE, Integer.MAX_VALUE);
      case BIGINT -> number(Long.MAX_VALUE, Long.MIN_VALUE);
      case FLOAT, DOUBLE -> new BigDecimal(extreme ? "-1024.25" : "1.5");
      case DECIMAL -> {
        BigInteger most =
            BigInteger.TEN.pow(LogicalTypeChecks.getPrecision(type)).subtract(BigInteger.ONE);
        BigInteger digits = pick(BigInteger.valueOf(number(0, 0)), most.negate(), most);
        yield new BigDecimal(digits, LogicalTypeChecks.getScale(type));
      }
      case DATE -> pick("2026-01-02", "2024-02-29", "1969-12-31");
      case TIME_WITHOUT_TIME_ZONE -> extreme ? "23:59:59" : "03:04:05";
      case TIMESTAMP_WITHOUT_TIME_ZONE -> timestamp(type, timeDigits);
      case TIMESTAMP_WITH_LOCAL_TIME_ZONE -> timestamp(type, timeDigits) + "Z";
      case ARRAY -> extreme ? List.of() : listOf(inner.of(children.get(0)));
      case MAP -> extreme ? Map.of() : mapOf(children.get(0), inner.of(children.get(1)));
      case MULTISET -> extreme ? Map.of() : mapOf(children.get(0), 2L);
      case ROW -> {
        Map<String, Object> row = new LinkedHashMap<>();
        Samples each = this == HOLLOW ? SPARSE : this;
        for (RowType.RowField field : ((RowType) type).getFields()) {
          row.put(field.getName(), each.of(field.getType(), timeDigits));
        }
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

  private <V> V pick(V usual, V oneEnd, V otherEnd) {
    return this == EXTREME ? oneEnd : this == LONG ? otherEnd : usual;
  }

  private long number(long oneEnd, long otherEnd) {
    return pick(this == EMPTY ? 0L : 7L, oneEnd, otherEnd);
  }

  /** Before 1970, a division that rounds towards zero gives the wrong second. */
  private String timestamp(LogicalType type, int timeDigits) {
    int digits = Math.min(LogicalTypeChecks.getPrecision(type), timeDigits);
    int size = digits == 0 ? 0 : digits + 1;
    return pick(
        "2026-01-02 03:04:05",
        "2024-02-29 23:59:59" + ".999999999".substring(0, size),
        "1969-12-31 23:59:58" + ".123456789".substring(0, size));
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
