package io.sinkproof.flink.sql;

import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.flink.table.data.DecimalData;
import org.apache.flink.table.data.GenericArrayData;
import org.apache.flink.table.data.GenericMapData;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.data.TimestampData;
import org.apache.flink.table.types.logical.IntType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.apache.flink.table.types.logical.LogicalTypeRoot;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.logical.utils.LogicalTypeChecks;

/**
 * Turns JSON into Flink's internal data. It rejects a value that the planner's constraint enforcer
 * would reject, drop or change, because the stored row could then differ by no fault of the sink.
 *
 * @param enforcesLengths whether the job sets table.exec.sink.type-length-enforcer
 */
record Values(boolean enforcesLengths) {
  private static final int NANOS_PER_MS = 1_000_000;

  static Values of(Target target) {
    String enforcer = target.setting("table.exec.sink.type-length-enforcer");
    return new Values(!enforcer.isEmpty() && !enforcer.equalsIgnoreCase("IGNORE"));
  }

  /** Throws IllegalArgumentException, with the name of the column. */
  GenericRowData row(Map<?, ?> fields, RowType type, String prefix) {
    GenericRowData row = new GenericRowData(type.getFieldCount());
    for (int i = 0; i < row.getArity(); i++) {
      String name = type.getFields().get(i).getName();
      row.setField(i, value(fields.get(name), type.getTypeAt(i), prefix + name));
    }
    return row;
  }

  private Object value(Object json, LogicalType type, String column) {
    if (json == null && type.isNullable()) {
      return null;
    }
    Object value;
    try {
      value = json == null ? null : convert(json, type, column);
    } catch (ClassCastException | ArithmeticException | DateTimeException e) {
      value = null;
    }
    if (value == null) {
      throw new IllegalArgumentException(
          "the column %s has the type %s, which cannot hold %s"
              .formatted(column, type, json == null ? "NULL" : "the row's value"));
    }
    return value;
  }

  /** Returns null if the value does not fit. */
  private Object convert(Object json, LogicalType type, String column) {
    List<LogicalType> children = type.getChildren();
    return switch (type.getTypeRoot()) {
      case CHAR, VARCHAR -> {
        String text = json instanceof Long version ? version.toString() : (String) json;
        yield fits(text.codePointCount(0, text.length()), type)
            ? StringData.fromString(text)
            : null;
      }
      case BINARY, VARBINARY -> bytes((String) json, type);
      case BOOLEAN -> Boolean.class.cast(json);
      case TINYINT -> number(json).byteValueExact();
      case SMALLINT -> number(json).shortValueExact();
      case INTEGER -> number(json).intValueExact();
      case BIGINT -> number(json).longValueExact();
      case FLOAT -> number(json).floatValue();
      case DOUBLE -> number(json).doubleValue();
      case DECIMAL ->
          DecimalData.fromBigDecimal(
              number(json), LogicalTypeChecks.getPrecision(type), LogicalTypeChecks.getScale(type));
      case DATE -> Math.toIntExact(LocalDate.parse((String) json).toEpochDay());
      case TIME_WITHOUT_TIME_ZONE ->
          (int) (LocalTime.parse((String) json).toNanoOfDay() / NANOS_PER_MS);
      case TIMESTAMP_WITHOUT_TIME_ZONE ->
          TimestampData.fromLocalDateTime(LocalDateTime.parse(iso(json).replaceFirst("Z$", "")));
      case TIMESTAMP_WITH_LOCAL_TIME_ZONE ->
          TimestampData.fromInstant(OffsetDateTime.parse(iso(json)).toInstant());
      case ARRAY ->
          new GenericArrayData(
              ((List<?>) json).stream().map(e -> value(e, children.get(0), column)).toArray());
      case MAP -> map((Map<?, ?>) json, children.get(0), children.get(1), column);
      case MULTISET -> map((Map<?, ?>) json, children.get(0), new IntType(false), column);
      case ROW -> row((Map<?, ?>) json, (RowType) type, column + ".");
      default -> null;
    };
  }

  private GenericMapData map(Map<?, ?> json, LogicalType keys, LogicalType values, String column) {
    Map<Object, Object> map = new LinkedHashMap<>();
    for (Map.Entry<?, ?> entry : json.entrySet()) {
      String name = (String) entry.getKey();
      boolean isNumber = keys.is(LogicalTypeFamily.NUMERIC) && name.matches("-?\\d+(\\.\\d+)?");
      Object key = value(isNumber ? new BigDecimal(name) : name, keys, column);
      map.put(key, value(entry.getValue(), values, column));
    }
    return new GenericMapData(map);
  }

  private byte[] bytes(String base64, LogicalType type) {
    try {
      byte[] bytes = Base64.getDecoder().decode(base64);
      return fits(bytes.length, type) ? bytes : null;
    } catch (IllegalArgumentException e) {
      return null;
    }
  }

  private boolean fits(int length, LogicalType type) {
    int declared = LogicalTypeChecks.getLength(type);
    boolean isFixed = type.isAnyOf(LogicalTypeRoot.CHAR, LogicalTypeRoot.BINARY);
    return !enforcesLengths || (isFixed ? length == declared : length <= declared);
  }

  private static BigDecimal number(Object json) {
    return json instanceof Long whole ? BigDecimal.valueOf(whole) : (BigDecimal) json;
  }

  private static String iso(Object json) {
    return ((String) json).replace(' ', 'T');
  }
}
