package upstream;

import java.util.concurrent.atomic.AtomicReference;
import org.apache.flink.table.data.GenericRowData;
import org.apache.flink.table.data.RowData;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.runtime.typeutils.InternalTypeInfo;
import org.apache.hadoop.conf.Configuration;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Table;
import org.apache.iceberg.flink.FlinkSchemaUtil;
import org.apache.iceberg.flink.TableLoader;
import org.apache.iceberg.flink.sink.IcebergSink;
import org.apache.iceberg.hadoop.HadoopTables;
import org.apache.iceberg.types.Types;

/**
 * IcebergWriteAggregator has no state, so Flink gives its task no restored checkpoint id. If the
 * input ends before the next barrier, it emits the last files for checkpoint 1, and the committer
 * skips them as committed. This needs only Flink, Iceberg and SteppedJob of the example "files",
 * and exits with status 0 if the bug occurs.
 */
public final class LastCommitLoss {
  private static final Schema SCHEMA =
      new Schema(Types.NestedField.required(1, "id", Types.StringType.get()));

  private LastCommitLoss() {}

  private static String storedRows(boolean fails) throws Exception {
    AtomicReference<Table> table = new AtomicReference<>();
    try (SteppedJob job =
        new SteppedJob(
            (ids, directory) -> {
              Configuration hadoop = new Configuration();
              table.set(new HadoopTables(hadoop).create(SCHEMA, directory));
              var rows =
                  ids.<RowData>map(
                      id -> GenericRowData.of(StringData.fromString(id)),
                      InternalTypeInfo.of(FlinkSchemaUtil.convert(SCHEMA)));
              TableLoader loader = TableLoader.fromHadoopTable(directory, hadoop);
              IcebergSink.forRowData(rows).tableLoader(loader).uidSuffix("ids").append();
            })) {
      job.rows(5).checkpoint().rows(5).checkpoint();
      String result = (fails ? job.fail() : job).rows(5).finish();
      table.get().refresh();
      return result.startsWith("failed")
          ? result
          : table.get().currentSnapshot().summary().get("total-records");
    }
  }

  /** Each job writes 15 rows. */
  public static void main(String[] args) throws Exception {
    String rows = storedRows(false) + " and " + storedRows(true);
    System.out.println("rows without, and with, a restore: " + rows);
    System.exit(rows.equals("15 and 10") ? 0 : 1);
  }
}
