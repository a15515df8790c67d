package io.sinkproof.flink.sql;

import io.sinkproof.jvm.Json;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.flink.table.data.ArrayData;
import org.apache.flink.table.data.DecimalData;
import org.apache.flink.table.data.MapData;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.data.TimestampData;
import org.apache.flink.table.types.logical.IntType;
import org.apache.flink.table.types.logical.LogicalType;
import org.apache.flink.table.types.logical.RowType;

/**
 * Turns Flink's internal data into the JSON that {@link Values} reads.
 *
 * @param keepsEmptyText whether an empty text is a value, and not how NULL was written
 */
record StoredValues(boolean keepsEmptyText) {
  String json(RowData row, RowType type) {
    return new String(Json.toLine(value(row, type)), StandardCharsets.UTF_8).strip();
  }

  private Object value(Object data, LogicalType type) {
    if (data == null) {
      return null;
    }
    List<LogicalType> children = type.getChildren();
    return switch (type.getTypeRoot()) {
      case CHAR, VARCHAR -> keepsEmptyText || !data.toString().isEmpty() ? data.toString() : null;
      case BINARY, VARBINARY -> keepsEmptyText || ((byte[]) data).length > 0 ? data : null;
      case TINYINT, SMALLINT, INTEGER, BIGINT -> ((Number) data).longValue();
      case FLOAT, DOUBLE -> new BigDecimal(data.toString());
      case DECIMAL -> ((DecimalData) data).toBigDecimal();
      case DATE -> LocalDate.ofEpochDay((Integer) data).toString();
      case TIME_WITHOUT_TIME_ZONE ->
          LocalTime.ofNanoOfDay(TimeUnit.MILLISECONDS.toNanos((Integer) data))
              .format(DateTimeFormatter.ISO_LOCAL_TIME);
      case TIMESTAMP_WITHOUT_TIME_ZONE -> timestamp(data);
      case TIMESTAMP_WITH_LOCAL_TIME_ZONE -> timestamp(data) + "Z";
      case ARRAY -> list((ArrayData) data, children.get(0));
      case MAP -> map((MapData) data, children.get(0), children.get(1));
      case MULTISET -> map((MapData) data, children.get(0), new IntType());
      case ROW -> row((RowData) data, (RowType) type);
      default -> data;
    };
  }

  private static String timestamp(Object data) {
    var time = ((TimestampData) data).toLocalDateTime();
    return time.format(DateTimeFormatter.ISO_LOCAL_DATE_TIME).replace('T', ' ');
  }

  private Map<String, Object> row(RowData row, RowType type) {
    Map<String, Object> fields = new LinkedHashMap<>();
    for (int i = 0; i < type.getFieldCount(); i++) {
      LogicalType field = type.getTypeAt(i).copy(true);
      Object data = RowData.createFieldGetter(field, i).getFieldOrNull(row);
      fields.put(type.getFields().get(i).getName(), value(data, field));
    }
    return fields;
  }

  private List<Object> list(ArrayData array, LogicalType type) {
    ArrayData.ElementGetter getter = ArrayData.createElementGetter(type.copy(true));
    List<Object> list = new ArrayList<>();
    for (int i = 0; i < array.size(); i++) {
      list.add(value(getter.getElementOrNull(array, i), type));
    }
    return list;
  }

  private Map<String, Object> map(MapData data, LogicalType keyType, LogicalType valueType) {
    List<Object> keys = list(data.keyArray(), keyType);
    List<Object> values = list(data.valueArray(), valueType);
    Map<String, Object> map = new LinkedHashMap<>();
    for (int i = 0; i < keys.size(); i++) {
      map.put(String.valueOf(keys.get(i)), values.get(i));
    }
    return map;
  }
}
