package example;

import io.sinkproof.Committers;
import io.sinkproof.Contract;
import io.sinkproof.DestinationReader;
import io.sinkproof.Guarantee;
import io.sinkproof.Row;
import io.sinkproof.Service;
import io.sinkproof.Setup;
import io.sinkproof.StreamUnderTest;
import io.sinkproof.files.ModelHadoopFileSystem;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.flink.api.common.typeinfo.TypeInformation;
import org.apache.flink.streaming.api.datastream.DataStream;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.runtime.typeutils.InternalTypeInfo;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Table;
import org.apache.iceberg.data.IcebergGenerics;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.flink.FlinkSchemaUtil;
import org.apache.iceberg.flink.TableLoader;
import org.apache.iceberg.flink.sink.IcebergSink;
import org.apache.iceberg.hadoop.HadoopTables;
import org.apache.iceberg.types.Types;
import org.apache.iceberg.util.JsonUtil;

/** What appends and upserts share: the table, its rows, and how to read it. */
abstract class Orders implements StreamUnderTest<RowData>, DestinationReader {
  private static final String LOCATION = "sinkproof:/orders";
  private static final Schema SCHEMA =
      new Schema(
          Types.NestedField.required(1, "id", Types.StringType.get()),
          Types.NestedField.required(2, "item", Types.StringType.get()),
          Types.NestedField.required(3, "version", Types.LongType.get()));

  abstract void configure(IcebergSink.Builder builder);

  @Override
  public Contract contract() {
    return new Contract(Service.FILES, Guarantee.EXACTLY_ONCE, "orders", "id")
        .rows("{\"id\": \"order-1\", \"item\": \"tea\", \"version\": 1}")
        .choice("format", "avro", "parquet")
        .buildSendsRequests(Committers.SUBTASK);
  }

  @Override
  public TypeInformation<RowData> type() {
    return InternalTypeInfo.of(FlinkSchemaUtil.convert(SCHEMA));
  }

  @Override
  public void attach(DataStream<RowData> records, Setup setup) {
    TableLoader table = TableLoader.fromHadoopTable(LOCATION, ModelHadoopFileSystem.mount(setup));
    IcebergSink.Builder builder = IcebergSink.forRowData(records).tableLoader(table);
    configure(builder);
    builder.uidSuffix("orders").append();
  }

  @Override
  public RowData record(Row row) {
    return GenericRowData.ofKind(
        row.kind(),
        StringData.fromString(row.text("id")),
        StringData.fromString(row.text("item")),
        row.integer("version"));
  }

  @Override
  public void prepare(Setup setup, String destination) {
    Map<String, String> properties = Map.of("write.format.default", setup.choice("format"));
    new HadoopTables(ModelHadoopFileSystem.mount(setup))
        .create(SCHEMA, PartitionSpec.unpartitioned(), properties, LOCATION);
  }

  @Override
  public List<String> read(Setup setup, String destination) throws IOException {
    Table table = new HadoopTables(ModelHadoopFileSystem.mount(setup)).load(LOCATION);
    List<String> rows = new ArrayList<>();
    try (var records = IcebergGenerics.read(table).build()) {
      for (Record record : records) {
        var row = JsonUtil.mapper().createObjectNode();
        row.put("id", record.get(0, String.class));
        row.put("item", record.get(1, String.class));
        row.put("version", record.get(2, Long.class));
        rows.add(row.toString());
      }
    }
    return rows;
  }
}
