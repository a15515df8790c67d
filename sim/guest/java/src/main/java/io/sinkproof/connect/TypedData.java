package io.sinkproof.connect;

import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.connect.data.Decimal;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.data.Time;
import org.apache.kafka.connect.data.Timestamp;
import org.apache.kafka.connect.errors.DataException;

/** Converts between JSON values and Connect's schemas and structs. */
final class TypedData {
  private static final long DAY_MS = 86_400_000;

  private TypedData() {}

  /**
   * Returns the schema of a row. It has all the sample's fields, so that it is the same for all
   * rows that are like the sample. A field that is null in both is left out, unless it has a
   * declared type.
   */
  static SchemaBuilder ofRow(
      Map<?, ?> row, Map<?, ?> sample, Collection<String> required, Map<String, FieldType> types) {
    SchemaBuilder struct = SchemaBuilder.struct();
    Set<Object> names = new LinkedHashSet<>(sample.keySet());
    names.addAll(row.keySet());
    for (Object name : names) {
      Object declared = types.containsKey(name) ? types.get(name).kind().sample : null;
      if (row.get(name) != null || sample.get(name) != null || declared != null) {
        boolean hasValue = row.get(name) != null || sample.get(name) != null;
        SchemaBuilder suggested = of(row.get(name), hasValue ? sample.get(name) : declared);
        SchemaBuilder field =
            types.containsKey(name) ? types.get(name).schema(suggested) : suggested;
        struct.field(name.toString(), (required.contains(name) ? field : field.optional()).build());
      }
    }
    return struct;
  }

  static SchemaBuilder of(Object given, Object like) {
    Object value = given != null ? given : like;
    if (value instanceof Map<?, ?> object) {
      return ofRow(object, like instanceof Map<?, ?> other ? other : object, Set.of(), Map.of());
    }
    if (value instanceof List) {
      return SchemaBuilder.array(of(firstItem(value), firstItem(like)).optional().build());
    }
    if (value instanceof Number) {
      boolean isWhole = value.toString().matches("-?\\d+") && !(value instanceof BigDecimal);
      return isWhole && !(like instanceof BigDecimal)
          ? SchemaBuilder.int64()
          : SchemaBuilder.float64();
    }
    if (value instanceof Date) {
      return Timestamp.builder();
    }
    return value instanceof Boolean ? SchemaBuilder.bool() : SchemaBuilder.string();
  }

  private static Object firstItem(Object value) {
    return value instanceof List<?> list
        ? list.stream().filter(Objects::nonNull).findFirst().orElse(null)
        : null;
  }

  /** Returns a JSON value as Connect holds one of this schema. */
  static Object typed(Schema schema, Object value) {
    if (value instanceof Map<?, ?> object && schema.type() == Schema.Type.MAP) {
      Map<Object, Object> entries = new LinkedHashMap<>();
      object.forEach((key, member) -> entries.put(key, typed(schema.valueSchema(), member)));
      return entries;
    }
    if (value instanceof Map<?, ?> object) {
      Struct struct = new Struct(schema);
      for (Field field : schema.fields()) {
        struct.put(field, typed(field.schema(), object.get(field.name())));
      }
      return struct;
    }
    if (value instanceof List<?> list) {
      List<Object> items = new ArrayList<>();
      list.forEach(item -> items.add(typed(schema.valueSchema(), item)));
      return items;
    }
    try {
      return value == null ? null : scalar(schema, value);
    } catch (ArithmeticException | DateTimeException | IllegalArgumentException e) {
      String type = schema.name() != null ? schema.name() : schema.type().getName();
      throw new DataException(Encoder.json(value) + " is no value of the type " + type);
    }
  }

  /** A date or time is a text in ISO 8601, or the number that Connect has for it. */
  private static Object scalar(Schema schema, Object value) {
    String text = value.toString();
    boolean isWhole = value instanceof Long;
    return switch (String.valueOf(schema.name())) {
      case Decimal.LOGICAL_NAME ->
          new BigDecimal(text)
              .setScale(Integer.parseInt(schema.parameters().get(Decimal.SCALE_FIELD)));
      case org.apache.kafka.connect.data.Date.LOGICAL_NAME ->
          new Date(DAY_MS * (isWhole ? (long) value : LocalDate.parse(text).toEpochDay()));
      case Time.LOGICAL_NAME ->
          new Date(isWhole ? (long) value : LocalTime.parse(text).toNanoOfDay() / 1_000_000);
      case Timestamp.LOGICAL_NAME ->
          isWhole ? new Date((long) value) : Date.from(OffsetDateTime.parse(text).toInstant());
      default -> primitive(schema.type(), value);
    };
  }

  private static Object primitive(Schema.Type type, Object value) {
    String text = value.toString();
    return switch (type) {
      case INT8 -> Byte.valueOf(text);
      case INT16 -> Short.valueOf(text);
      case INT32 -> Integer.valueOf(text);
      case INT64 -> Long.valueOf(text);
      case FLOAT32 -> Float.valueOf(text);
      case FLOAT64 -> Double.valueOf(text);
      case BYTES -> Base64.getDecoder().decode(text);
      default -> value;
    };
  }

  /** Returns a value of either kind in a form in which the two can be compared. */
  static Object comparable(Object value) {
    Map<Object, Object> members = new LinkedHashMap<>();
    if (value instanceof Struct struct) {
      struct.schema().fields().forEach(it -> members.put(it.name(), comparable(struct.get(it))));
    } else if (value instanceof Map<?, ?> object) {
      object.forEach((name, member) -> members.put(name, comparable(member)));
    } else if (value instanceof List<?> list) {
      return list.stream().map(TypedData::comparable).toList();
    } else if (value instanceof Date instant) {
      return instant.toInstant().toString();
    } else {
      return value instanceof BigDecimal number ? (Object) number.doubleValue() : value;
    }
    members.values().removeIf(Objects::isNull);
    return members;
  }
}
