package io.sinkproof.flink.sql;

import io.sinkproof.jvm.Json;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.flink.api.common.RuntimeExecutionMode;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.configuration.ExecutionOptions;
import org.apache.flink.streaming.api.datastream.DataStream;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.table.api.DataTypes;
import org.apache.flink.table.api.EnvironmentSettings;
import org.apache.flink.table.api.Schema;
import org.apache.flink.table.api.TableDescriptor;
import org.apache.flink.table.api.TableEnvironment;
import org.apache.flink.table.api.bridge.java.StreamTableEnvironment;
import org.apache.flink.table.api.internal.TableEnvironmentInternal;
import org.apache.flink.table.catalog.Catalog;
import org.apache.flink.table.catalog.Column;
import org.apache.flink.table.catalog.ObjectIdentifier;
import org.apache.flink.table.catalog.ResolvedCatalogTable;
import org.apache.flink.table.connector.ChangelogMode;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.types.DataType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.types.utils.DataTypeUtils;
import org.apache.flink.table.utils.EncodingUtils;
import org.apache.flink.types.RowKind;

/**
 * Has Flink's planner attach an INSERT into the table to a stream of its rows.
 *
 * @param computed the SQL for each column that the rows lack
 * @param disorder for changes under another key
 */
record Planner(Columns columns, Map<String, String> computed, Disorder disorder) {
  private static final String OTHER_KEY = "sinkproof$key";

  /** The settings that shape a plan. Others name paths, or are drawn for each run. */
  private static final Pattern APPLIED =
      Pattern.compile("table\\.(exec\\..*|optimizer\\..*|local-time-zone)");

  /**
   * Since Flink 2.3, a query whose key may differ from the table's must have ON CONFLICT. That is
   * for the job's own queries to meet, not for those that the host makes.
   */
  static final String REQUIRE_ON_CONFLICT = "table.exec.sink.require-on-conflict";

  static StreamTableEnvironment environment(
      StreamExecutionEnvironment streams, Target target, boolean batch) {
    Configuration configuration = new Configuration();
    configuration.setString("execution.runtime-mode", batch ? "BATCH" : "STREAMING");
    configuration.setString("table.local-time-zone", "UTC");
    Target.values(target.settings()).entrySet().stream()
        .filter(setting -> APPLIED.matcher(setting.getKey()).matches())
        .forEach(setting -> configuration.setString(setting.getKey(), setting.getValue()));
    configuration.setString("table.builtin-catalog-name", "sinkproof$builtin");
    return StreamTableEnvironment.create(
        streams, EnvironmentSettings.newInstance().withConfiguration(configuration).build());
  }

  @SuppressWarnings("deprecation") // Its replacement needs a registered factory.
  static void register(TableEnvironment tables, String name, Catalog catalog) {
    tables.registerCatalog(name, catalog);
  }

  Planner with(Disorder other) {
    return new Planner(columns, computed, other);
  }

  /** Returns the columns that an INSERT writes. */
  RowType rowType() {
    return (RowType) dataType(Changes.INSERTS).getLogicalType();
  }

  /** Returns the type of the stream. */
  DataType dataType(Changes changes) {
    List<DataTypes.Field> fields = new ArrayList<>();
    for (Column field : columns.written().toList()) {
      DataType type = DataTypeUtils.removeTimeAttribute(field.getDataType());
      if (changes == Changes.BY_OTHER_KEY) {
        type = type.nullable();
      } else if (columns.primaryKey().contains(field.getName())) {
        type = type.notNull();
      }
      fields.add(DataTypes.FIELD(field.getName(), type));
    }
    if (changes == Changes.BY_OTHER_KEY) {
      fields.add(DataTypes.FIELD(OTHER_KEY, DataTypes.STRING().notNull()));
    }
    return DataTypes.ROW(fields).notNull();
  }

  /** Returns a row of {@link #rowType} as a change under another key. */
  RowData underOtherKey(GenericRowData row, Map<String, ?> fields) {
    GenericRowData change = new GenericRowData(row.getRowKind(), row.getArity() + 1);
    boolean hasValues = row.getRowKind() != RowKind.DELETE || disorder.exists();
    for (int i = 0; i < row.getArity() && hasValues; i++) {
      change.setField(i, row.getField(i));
    }
    byte[] text = Json.toLine(columns.primaryKey().stream().map(fields::get).toList());
    change.setField(row.getArity(), StringData.fromBytes(text));
    return change;
  }

  /** Writes through the table's connector. This form of it has the run's options and order. */
  void attach(DataStream<RowData> rows, ResolvedCatalogTable table, Changes changes) {
    StreamTableEnvironment tables = withInput(rows, changes);
    ObjectIdentifier name = Declaration.identifier(target().name());
    var catalogs = ((TableEnvironmentInternal) tables).getCatalogManager();
    catalogs.createTemporaryTable(table, name, false);
    tables.createStatementSet().addInsertSql(insert(rows, name, table)).attachAsDataStream();
  }

  /** Writes to a table of this catalog. */
  void attach(DataStream<RowData> rows, Catalog catalog, ObjectIdentifier name, Changes changes) {
    StreamTableEnvironment tables = withInput(rows, changes);
    register(tables, name.getCatalogName(), catalog);
    String insert = insert(rows, name, columns.table());
    tables.createStatementSet().addInsertSql(insert).attachAsDataStream();
  }

  private Target target() {
    return columns.wiring().target();
  }

  private static boolean isBatch(DataStream<RowData> rows) {
    var configuration = rows.getExecutionEnvironment().getConfiguration();
    return configuration.get(ExecutionOptions.RUNTIME_MODE) == RuntimeExecutionMode.BATCH;
  }

  private StreamTableEnvironment withInput(DataStream<RowData> rows, Changes changes) {
    StreamTableEnvironment tables =
        environment(rows.getExecutionEnvironment(), target(), isBatch(rows));
    tables.getConfig().set(REQUIRE_ON_CONFLICT, "false");
    register(
        tables,
        InputCatalog.NAME,
        disorder.exists()
            ? new InputCatalog(disorder.applyTo(rows), ChangelogMode.all(), false)
            : new InputCatalog(rows, changes.mode(), isBatch(rows)));
    Schema.Builder schema = Schema.newBuilder().fromRowDataType(dataType(changes));
    if (changes != Changes.INSERTS && !disorder.exists()) {
      schema.primaryKey(changes == Changes.BY_KEY ? keyOfRows() : List.of(OTHER_KEY));
    }
    tables.createTable(
        InputCatalog.TABLE,
        TableDescriptor.forConnector(InputCatalog.NAME).schema(schema.build()).build());
    return tables;
  }

  /** A static partition may be part of the primary key. */
  private List<String> keyOfRows() {
    return columns.primaryKey().stream().filter(rowType().getFieldNames()::contains).toList();
  }

  /** Flink takes OVERWRITE only in batch mode. */
  private String insert(
      DataStream<RowData> rows, ObjectIdentifier name, ResolvedCatalogTable table) {
    Map<String, String> values = new LinkedHashMap<>();
    table.getResolvedSchema().getColumnNames().stream()
        .filter(rowType().getFieldNames()::contains)
        .forEach(it -> values.put(it, EncodingUtils.escapeIdentifier(it)));
    values.putAll(computed);
    Target.Write write = target().write();
    boolean listsColumns = !write.columns().isEmpty() || !computed.isEmpty();
    return "INSERT %s %s %s %s SELECT %s FROM %s"
        .formatted(
            write.overwrites() && isBatch(rows) ? "OVERWRITE" : "INTO",
            name.asSerializableString(),
            list(
                "PARTITION (",
                write.partition(),
                it -> EncodingUtils.escapeIdentifier(it) + "=" + write.partition().get(it),
                ")"),
            listsColumns ? list("(", values, EncodingUtils::escapeIdentifier, ")") : "",
            String.join(", ", values.values()),
            InputCatalog.TABLE);
  }

  /** Returns an empty text if there are no items. */
  private static String list(
      String start, Map<String, String> items, UnaryOperator<String> text, String end) {
    return items.isEmpty()
        ? ""
        : items.keySet().stream().map(text).collect(Collectors.joining(", ", start, end));
  }
}
