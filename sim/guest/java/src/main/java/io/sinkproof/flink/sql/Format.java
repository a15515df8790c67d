package io.sinkproof.flink.sql;

import io.sinkproof.Service;
import io.sinkproof.jvm.Json;
import io.sinkproof.jvm.Refusal;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.flink.api.common.functions.util.ListCollector;
import org.apache.flink.api.common.serialization.DeserializationSchema;
import org.apache.flink.api.common.serialization.SerializationSchema;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.metrics.MetricGroup;
import org.apache.flink.metrics.groups.UnregisteredMetricsGroup;
import org.apache.flink.table.api.DataTypes;
import org.apache.flink.table.api.ValidationException;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.factories.DeserializationFormatFactory;
import org.apache.flink.table.factories.FactoryUtil;
import org.apache.flink.table.factories.SerializationFormatFactory;
import org.apache.flink.table.runtime.connector.sink.SinkRuntimeProviderContext;
import org.apache.flink.table.runtime.connector.source.ScanRuntimeProviderContext;
import org.apache.flink.table.types.DataType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.util.SimpleUserCodeClassLoader;
import org.apache.flink.util.UserCodeClassLoader;

/** Reads stored values back with the table's own format. */
final class Format {
  private static final ClassLoader LOADER = Format.class.getClassLoader();
  private static final String FORM = "form-urlencoded";

  private final Columns columns;
  private final String name;
  private final String prefix;
  private final boolean isInFiles;
  private DeserializationSchema<RowData> reader;

  Format(Columns columns) throws Refusal {
    this.columns = columns;
    Map<String, String> options = columns.wiring().options();
    name = options.getOrDefault("value.format", options.getOrDefault("format", ""));
    prefix = (options.containsKey("value.format") ? "value." : "") + name + ".";
    isInFiles = List.of(Service.FILES, Service.STORAGE).contains(columns.wiring().service());
  }

  /** Returns whether the service stores columns, and not a payload. */
  boolean isAbsent() {
    return name.isEmpty() && columns.wiring().lake() == null;
  }

  /** CSV writes NULL and an empty value alike. */
  boolean keepsEmptyValues() {
    return !name.equals("csv") && !name.equals("raw");
  }

  /** Flink's documentation says that protobuf writes a type's default value for NULL. */
  boolean fillsNulls() {
    return name.equals("protobuf");
  }

  /** Bigtable has no cell for NULL, and neither BigQuery nor a form takes one in an array. */
  boolean keepsInnerNulls() {
    return !isAbsent() && keepsEmptyValues() && !fillsNulls() && !name.equals(FORM);
  }

  /** sinkproof reads JSON and the files of Avro by itself, and knows when they are cut off. */
  boolean canDecode() {
    if (name.isEmpty() || name.equals("json") || isInFiles && name.equals("avro")) {
      return false;
    }
    try {
      factory();
      return true;
    } catch (ValidationException e) {
      return name.equals(FORM);
    }
  }

  /** Takes the options with which the value was written. */
  List<String> decode(byte[] payload, Map<String, String> options) throws Exception {
    List<DataTypes.Field> fields =
        columns.table().getResolvedSchema().getColumns().stream()
            .filter(columns::isInValue)
            .map(column -> DataTypes.FIELD(column.getName(), column.getDataType()))
            .toList();
    DataType type = DataTypes.ROW(fields).notNull();
    if (name.equals(FORM)) {
      return List.of(readForm(payload, (RowType) type.getLogicalType()));
    }
    reader = reader != null ? reader : open(type, options);
    List<String> rows = new ArrayList<>();
    for (byte[] record : isInFiles ? lines(payload) : List.of(payload)) {
      List<RowData> read = new ArrayList<>();
      reader.deserialize(record, new ListCollector<>(read));
      for (RowData row : read) {
        rows.add(new StoredValues(keepsEmptyValues()).json(row, (RowType) type.getLogicalType()));
      }
    }
    return rows;
  }

  /** That format only writes. It repeats a name for the items of an array. */
  static String readForm(byte[] body, RowType type) {
    Map<String, List<String>> given = new LinkedHashMap<>();
    for (String pair : new String(body, StandardCharsets.UTF_8).split("&")) {
      String[] parts = pair.split("=", 2);
      String field = URLDecoder.decode(parts[0], StandardCharsets.UTF_8);
      String value = parts.length < 2 ? "" : URLDecoder.decode(parts[1], StandardCharsets.UTF_8);
      given.computeIfAbsent(field, any -> new ArrayList<>()).add(value);
    }
    Map<String, Object> row = new LinkedHashMap<>(given);
    for (RowType.RowField field : type.getFields()) {
      List<String> values = given.getOrDefault(field.getName(), List.of());
      if (values.size() == 1 && field.getType().getChildren().isEmpty()) {
        row.put(field.getName(), values.get(0));
      }
    }
    return new String(Json.toLine(row), StandardCharsets.UTF_8).strip();
  }

  /** A line feed between CSV's quotes belongs to the value. */
  private List<byte[]> lines(byte[] file) {
    List<byte[]> lines = new ArrayList<>();
    StringBuilder line = new StringBuilder();
    for (String part : new String(file, StandardCharsets.ISO_8859_1).split("\n")) {
      line.append(line.isEmpty() ? "" : "\n").append(part);
      if (!name.equals("csv") || line.chars().filter(it -> it == '"').count() % 2 == 0) {
        lines.add(line.toString().getBytes(StandardCharsets.ISO_8859_1));
        line.setLength(0);
      }
    }
    if (!line.isEmpty()) {
      throw new IllegalArgumentException("the file ends inside quotes");
    }
    return lines;
  }

  private DeserializationFormatFactory factory() {
    return FactoryUtil.discoverFactory(LOADER, DeserializationFormatFactory.class, name);
  }

  private DeserializationSchema<RowData> open(DataType type, Map<String, String> options)
      throws Exception {
    Map<String, String> own = new HashMap<>();
    options.forEach(
        (key, value) -> {
          if (key.startsWith(prefix) && !key.endsWith("ignore-parse-errors")) {
            own.put(key.substring(prefix.length()), value);
          }
        });
    if (name.equals("csv")) { // Without a literal, it cannot read the NULL that it has written.
      own.putIfAbsent("null-literal", "");
    }
    var context =
        new FactoryUtil.DefaultDynamicTableContext(
            Declaration.identifier(columns.wiring().target().name()),
            columns.table(),
            Map.of(),
            new Configuration(),
            LOADER,
            true);
    if (columns.wiring().usesRegistry()) { // This process has its own, which must learn the schema.
      own.putIfAbsent("subject", "value"); // The connector derives it from the topic.
      SerializationSchema<RowData> writer =
          FactoryUtil.discoverFactory(LOADER, SerializationFormatFactory.class, name)
              .createEncodingFormat(context, Configuration.fromMap(own))
              .createRuntimeEncoder(new SinkRuntimeProviderContext(false, null), type);
      writer.open(new Opening());
      RowType row = (RowType) type.getLogicalType();
      writer.serialize(new Values(false).row(Json.parseObject(Samples.PLAIN.json(row)), row, ""));
    }
    DeserializationSchema<RowData> schema =
        factory()
            .createDecodingFormat(context, Configuration.fromMap(own))
            .createRuntimeDecoder(ScanRuntimeProviderContext.INSTANCE, type);
    schema.open(new Opening());
    return schema;
  }

  /** What a format gets when it is opened. */
  record Opening()
      implements DeserializationSchema.InitializationContext,
          SerializationSchema.InitializationContext {
    @Override
    public MetricGroup getMetricGroup() {
      return new UnregisteredMetricsGroup();
    }

    @Override
    public UserCodeClassLoader getUserCodeClassLoader() {
      return SimpleUserCodeClassLoader.create(LOADER);
    }
  }
}
