package io.sinkproof.connect;

import io.sinkproof.jvm.Refusal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;

/** Defines the table that a connector would make for the records that it gets. */
final class Tables {
  private static final int MYSQL_KEY_CHARACTERS = 768;

  private record Type(String bigQuery, String postgres, String mysql) {}

  private static final Map<String, Type> LOGICAL_TYPES =
      Map.of(
          "Timestamp", new Type("TIMESTAMP", "timestamp", "datetime(3)"),
          "Date", new Type("DATE", "date", "date"),
          "Time", new Type("TIME", "time", "time(3)"),
          "Decimal", new Type("FLOAT", "numeric", "decimal(65,30)"));

  private Tables() {}

  /** Returns the schema for a contract, or nothing if sinkproof is to infer one from the rows. */
  static Optional<String> schema(Rule rule, Arrival arrival) throws Refusal {
    if (arrival.schema() == null || !rule.has("table_key")) {
      return Optional.empty();
    }
    String service = rule.text("service").orElseThrow();
    if (service.equals("bigquery")) {
      return Optional.of(forBigQuery(rule, arrival));
    }
    boolean isSql = service.matches("mysql|postgres.*");
    return isSql ? Optional.of(forSql(rule, arrival, service.equals("mysql"))) : Optional.empty();
  }

  private static Type typeOf(Schema schema) {
    String name = String.valueOf(schema.name()).replace("org.apache.kafka.connect.data.", "");
    return LOGICAL_TYPES.getOrDefault(
        name,
        switch (schema.type()) {
          case INT8, INT16, INT32, INT64 -> new Type("INTEGER", "bigint", "bigint");
          case FLOAT32, FLOAT64 -> new Type("FLOAT", "double precision", "double");
          case BOOLEAN -> new Type("BOOLEAN", "boolean", "boolean");
          case STRING -> new Type("STRING", "text", "longtext");
          case BYTES -> new Type("BYTES", "bytea", "longblob");
          case ARRAY -> new Type("JSON", typeOf(schema.valueSchema()).postgres() + "[]", "json");
          case MAP -> new Type("JSON", "jsonb", "json");
          case STRUCT -> new Type("RECORD", "jsonb", "json");
        });
  }

  private static String forBigQuery(Rule rule, Arrival arrival) throws Refusal {
    List<Object> columns = new ArrayList<>(columnsOf(rule, arrival.schema()));
    for (String name : rule.list("key_column")) {
      Map<String, Object> key = column(rule, name, arrival.keySchema());
      key.put("mode", "NULLABLE");
      columns.add(key);
    }
    for (String name : rule.list("origin_column")) {
      columns.add(Map.of("name", name, "type", "RECORD", "fields", rule.entries().get("origin")));
    }
    return Encoder.json(columns);
  }

  private static List<?> columnsOf(Rule rule, Schema struct) {
    return struct.fields().stream().map(it -> column(rule, it.name(), it.schema())).toList();
  }

  private static Map<String, Object> column(Rule rule, String name, Schema schema) {
    if (schema.type() == Schema.Type.MAP) {
      SchemaBuilder entry =
          SchemaBuilder.struct()
              .field("key", schema.keySchema())
              .field("value", schema.valueSchema());
      return column(rule, name, SchemaBuilder.array(entry));
    }
    boolean isRepeated = schema.type() == Schema.Type.ARRAY;
    boolean isNullable = schema.isOptional() || rule.flag("all_nullable");
    Schema item = isRepeated ? schema.valueSchema() : schema;
    Map<String, Object> column = new LinkedHashMap<>();
    column.put("name", rule.column(name));
    column.put("type", typeOf(item).bigQuery());
    column.put("mode", isRepeated ? "REPEATED" : isNullable ? "NULLABLE" : "REQUIRED");
    if (item.type() == Schema.Type.STRUCT) {
      column.put("fields", columnsOf(rule, item));
    }
    return column;
  }

  private static String forSql(Rule rule, Arrival arrival, boolean isMySql) throws Refusal {
    String quote = isMySql ? "`" : "\"";
    Map<String, Schema> key = primaryKey(rule, arrival);
    Map<String, Schema> columns = new LinkedHashMap<>(key);
    arrival.schema().fields().forEach(field -> columns.putIfAbsent(field.name(), field.schema()));
    List<String> parts = new ArrayList<>();
    columns.forEach(
        (name, schema) -> {
          String type = isMySql ? typeOf(schema).mysql() : typeOf(schema).postgres();
          boolean isLimited = key.containsKey(name) && type.equals("longtext");
          type = isLimited ? "varchar(%d)".formatted(MYSQL_KEY_CHARACTERS / key.size()) : type;
          parts.add(quoted(Stream.of(rule.column(name)), quote, "") + " " + type);
        });
    if (!key.isEmpty()) {
      String names = quoted(key.keySet().stream().map(rule::column), quote, ", ");
      parts.add("PRIMARY KEY (" + names + ")");
    }
    String[] path = rule.destination().split("\\.", 2);
    String parent = "CREATE SCHEMA IF NOT EXISTS " + quoted(Stream.of(path[0]), quote, "") + "; ";
    return "%sCREATE TABLE %s (%s)%s;"
        .formatted(
            path.length > 1 ? parent : "",
            quoted(Stream.of(path), quote, "."),
            String.join(", ", parts),
            isMySql ? " COLLATE utf8mb4_nopad_bin" : "");
  }

  private static Map<String, Schema> primaryKey(Rule rule, Arrival arrival) throws Refusal {
    String mode = rule.text("table_key").orElseThrow();
    Map<String, Schema> key = new LinkedHashMap<>();
    if (mode.equals("offset")) {
      for (String name : rule.list("offset_columns")) {
        key.put(name, key.isEmpty() ? Schema.STRING_SCHEMA : Schema.INT64_SCHEMA);
      }
    } else if (!mode.equals("none")) {
      List<String> names = rule.list("key_fields");
      Schema source = mode.equals("key") ? arrival.keySchema() : arrival.schema();
      List<Field> fields =
          source.type() == Schema.Type.STRUCT
              ? source.fields()
              : names.stream().map(name -> new Field(name, 0, source)).toList();
      fields.stream()
          .filter(field -> names.isEmpty() || names.contains(field.name()))
          .forEach(field -> key.put(field.name(), field.schema()));
    }
    return key;
  }

  private static String quoted(Stream<String> names, String quote, String separator) {
    return names
        .map(name -> quote + name.replace(quote, quote + quote) + quote)
        .collect(Collectors.joining(separator));
  }
}
