package io.sinkproof.flink.sql;

import io.sinkproof.flink.sql.Script.Name;
import io.sinkproof.flink.sql.Script.Target;
import io.sinkproof.jvm.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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
import org.apache.flink.table.catalog.AbstractCatalog;
import org.apache.flink.table.catalog.ObjectIdentifier;
import org.apache.flink.table.catalog.ResolvedCatalogTable;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.types.DataType;
import org.apache.flink.table.types.logical.RowType;
import org.apache.flink.table.utils.EncodingUtils;
import org.apache.flink.types.RowKind;

/** Has Flink's planner attach an INSERT into the table to a stream of its rows. */
record Planner(Target target, ResolvedCatalogTable table, List<String> key) {
  private static final String OTHER_KEY = "sinkproof$key";

  /** The settings that shape a plan. Others name paths, or are drawn for each run. */
  private static final Pattern APPLIED =
      Pattern.compile("table\\.(exec\\..*|optimizer\\..*|local-time-zone)");

  static StreamTableEnvironment environment(
      StreamExecutionEnvironment streams, Target target, boolean batch) {
    Configuration configuration = new Configuration();
    configuration.setString("execution.runtime-mode", batch ? "BATCH" : "STREAMING");
    configuration.setString("table.local-time-zone", "UTC");
    // Since Flink 2.3, a query whose key may differ from the table's must ask for a materializer.
    configuration.setString("table.exec.sink.require-on-conflict", "false");
    target.settings().entrySet().stream()
        .filter(setting -> APPLIED.matcher(setting.getKey()).matches())
        .forEach(setting -> configuration.setString(setting.getKey(), setting.getValue()));
    return StreamTableEnvironment.create(
        streams, EnvironmentSettings.newInstance().withConfiguration(configuration).build());
  }

  static ObjectIdentifier identifier(Name name) {
    return ObjectIdentifier.of(name.catalog(), name.database(), name.table());
  }

  @SuppressWarnings("deprecation") // Its replacement needs a registered factory.
  static void register(TableEnvironment tables, AbstractCatalog catalog) {
    tables.registerCatalog(catalog.getName(), catalog);
  }

  /** Returns the columns that an INSERT writes. */
  RowType rowType() {
    return (RowType) dataType(Changes.INSERTS).getLogicalType();
  }

  /** Returns the type of the stream. */
  DataType dataType(Changes changes) {
    DataType written = table.getResolvedSchema().toSinkRowDataType();
    List<DataTypes.Field> fields = new ArrayList<>();
    for (DataTypes.Field field : DataType.getFields(written)) {
      DataType type = field.getDataType();
      if (changes == Changes.BY_OTHER_KEY) {
        type = type.nullable();
      } else if (key.contains(field.getName())) {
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
    for (int i = 0; i < row.getArity() && row.getRowKind() != RowKind.DELETE; i++) {
      change.setField(i, row.getField(i));
    }
    byte[] text = Json.toLine(key.stream().map(fields::get).toList());
    change.setField(row.getArity(), StringData.fromBytes(text));
    return change;
  }

  void attach(DataStream<RowData> rows, Map<String, String> options, Changes changes) {
    StreamExecutionEnvironment streams = rows.getExecutionEnvironment();
    boolean batch =
        streams.getConfiguration().get(ExecutionOptions.RUNTIME_MODE) == RuntimeExecutionMode.BATCH;
    StreamTableEnvironment tables = environment(streams, target, batch);
    register(tables, new InputCatalog(rows, changes.mode(), batch));
    Schema.Builder schema = Schema.newBuilder().fromRowDataType(dataType(changes));
    if (changes != Changes.INSERTS) {
      schema.primaryKey(changes == Changes.BY_KEY ? key : List.of(OTHER_KEY));
    }
    tables.createTable(
        InputCatalog.TABLE,
        TableDescriptor.forConnector(InputCatalog.NAME).schema(schema.build()).build());
    ((TableEnvironmentInternal) tables)
        .getCatalogManager()
        .createTemporaryTable(table.copy(options), identifier(target.name()), false);
    tables.createStatementSet().addInsertSql(insert()).attachAsDataStream();
  }

  private String insert() {
    List<String> listed = target.columns();
    String list =
        (listed.isEmpty() ? rowType().getFieldNames() : listed)
            .stream().map(EncodingUtils::escapeIdentifier).collect(Collectors.joining(", "));
    return "INSERT INTO %s %s SELECT %s FROM %s"
        .formatted(
            identifier(target.name()).asSerializableString(),
            listed.isEmpty() ? "" : "(" + list + ")",
            list,
            InputCatalog.TABLE);
  }
}
