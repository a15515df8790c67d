package io.sinkproof.connect;

import io.sinkproof.jvm.Refusal;
import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.connect.data.Date;
import org.apache.kafka.connect.data.Decimal;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Time;
import org.apache.kafka.connect.data.Timestamp;

/** The type that a field has in Connect, which its JSON value alone does not tell. */
record FieldType(Kind kind, int scale) {
  static final FieldType TIMESTAMP = new FieldType(Kind.TIMESTAMP, 0);
  private static final Pattern ITEM = Pattern.compile("(.+?) *= *(\\w+)(?:\\((\\d{1,2})\\))?");

  /** All of Connect's types, each with a sample as a row has it. */
  enum Kind {
    INT8(-128L),
    INT16(-32_768L),
    INT32(2_147_483_647L),
    INT64(5_000_000_000L),
    FLOAT32(new BigDecimal("1.5")),
    FLOAT64(new BigDecimal("1234567.890625")),
    BOOLEAN(true),
    STRING("text"),
    BYTES("AP+AQQ=="),
    DECIMAL(new BigDecimal("-1234.25")),
    DATE("2026-01-02"),
    TIME("03:04:05"),
    TIMESTAMP("2026-01-02T03:04:05.678Z"),
    ARRAY(List.of("a", "b")),
    MAP(Map.of("k", "v")),
    STRUCT(Map.of("part", "text"));

    final Object sample;

    Kind(Object sample) {
      this.sample = sample;
    }

    String word() {
      return name().toLowerCase(Locale.ROOT);
    }

    /** Connectors encode a date as days or as text, for example, unless a column has that type. */
    boolean hasOneEncoding(boolean hasTypedColumn, boolean shiftsTimes) {
      boolean isShifted = shiftsTimes && (this == TIME || this == TIMESTAMP);
      return compareTo(STRING) <= 0 || hasTypedColumn && this != MAP && !isShifted;
    }
  }

  /** Reads --field-types. */
  static Map<String, FieldType> given(Flags flags) throws Refusal {
    Map<String, FieldType> types = new LinkedHashMap<>();
    for (String item : flags.list("field-types")) {
      Matcher parts = ITEM.matcher(item);
      Kind kind =
          Stream.of(Kind.values())
              .filter(it -> parts.matches() && it.word().equalsIgnoreCase(parts.group(2)))
              .filter(it -> (it == Kind.DECIMAL) == (parts.group(3) != null))
              .findFirst()
              .orElseThrow(() -> refusal(item));
      int scale = kind == Kind.DECIMAL ? Integer.parseInt(parts.group(3)) : 0;
      types.put(parts.group(1), new FieldType(kind, scale));
    }
    return types;
  }

  private static Refusal refusal(String item) {
    String words = Stream.of(Kind.values()).map(Kind::word).collect(Collectors.joining(", "));
    return new Refusal(
        "--field-types \"%s\": allowed: FIELD=TYPE, with one of %s"
            .formatted(item, words.replace("decimal", "decimal(SCALE)")));
  }

  /** A column of dates or times is read back as text, so a row that has numbers cannot match. */
  boolean isComparable(Object value, boolean hasTypedColumn, boolean shiftsTimes) {
    boolean isTemporal = kind == Kind.DATE || kind == Kind.TIME || kind == Kind.TIMESTAMP;
    return kind.hasOneEncoding(hasTypedColumn, shiftsTimes)
        && !(isTemporal && value instanceof Number);
  }

  /** Takes the schema that the field's value suggests, which has the types of its parts. */
  SchemaBuilder schema(SchemaBuilder suggested) {
    return switch (kind) {
      case DECIMAL -> Decimal.builder(scale);
      case DATE -> Date.builder();
      case TIME -> Time.builder();
      case TIMESTAMP -> Timestamp.builder();
      case ARRAY, STRUCT -> suggested;
      case MAP -> SchemaBuilder.map(Schema.STRING_SCHEMA, firstPart(suggested));
      default -> SchemaBuilder.type(Schema.Type.valueOf(kind.name()));
    };
  }

  private static Schema firstPart(SchemaBuilder struct) {
    boolean hasParts = struct.type() == Schema.Type.STRUCT && !struct.fields().isEmpty();
    return hasParts ? struct.fields().get(0).schema() : Schema.OPTIONAL_STRING_SCHEMA;
  }
}
