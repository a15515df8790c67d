package org.apache.iceberg.flink.sink;

import java.io.File;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.flink.api.connector.sink2.Committer.CommitRequest;
import org.apache.flink.core.io.SimpleVersionedSerialization;
import org.apache.flink.util.function.ThrowingRunnable;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileUtil;
import org.apache.hadoop.fs.LocalFileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.iceberg.DataFiles;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Table;
import org.apache.iceberg.flink.TableLoader;
import org.apache.iceberg.hadoop.HadoopTables;
import org.apache.iceberg.io.WriteResult;
import org.apache.iceberg.types.Types;

/**
 * IcebergCommitter looks for its checkpoint in the table only before it commits. If a replaced
 * committer that still runs commits in between, the files are appended twice. This needs only
 * Iceberg, whose package it shares, and exits with status 0 if the bug occurs.
 */
public final class DoubleCommit {
  private static final AtomicReference<Runnable> MEANWHILE = new AtomicReference<>();

  private DoubleCommit() {}

  /** Local files. Something else may happen when a commit refreshes the table. */
  public static final class SlowFiles extends LocalFileSystem {
    @Override
    public boolean exists(Path path) throws IOException {
      Runnable other = MEANWHILE.getAndSet(null);
      if (other != null) {
        other.run();
      }
      return super.exists(path);
    }
  }

  @SuppressWarnings("unchecked") // Flink's own class of requests is not public.
  private static CommitRequest<IcebergCommittable> fiveRows(Table table) throws IOException {
    var file = DataFiles.builder(table.spec()).withPath("0.avro").withFileSizeInBytes(1);
    var result = WriteResult.builder().addDataFiles(file.withRecordCount(5).build()).build();
    var output = table.io().newOutputFile(table.location() + "/metadata/staged.avro");
    var manifests = FlinkManifestUtil.writeCompletedFiles(result, () -> output, table.spec(), 2);
    byte[] bytes =
        SimpleVersionedSerialization.writeVersionAndSerialize(
            DeltaManifestsSerializer.INSTANCE, manifests);
    var committable = new IcebergCommittable(bytes, "job", "operator", 1);
    return (CommitRequest<IcebergCommittable>)
        Proxy.newProxyInstance(
            DoubleCommit.class.getClassLoader(),
            new Class<?>[] {CommitRequest.class},
            (proxy, method, arguments) -> committable);
  }

  private static IcebergCommitter committer(Table table, Configuration hadoop) {
    TableLoader loader = TableLoader.fromHadoopTable(table.location(), hadoop);
    return new IcebergCommitter(loader, "main", Map.of(), false, 1, "sink", null, false);
  }

  private static String storedRows(boolean overlaps) throws Exception {
    Configuration hadoop = new Configuration();
    hadoop.set("fs.file.impl", SlowFiles.class.getName());
    File folder = Files.createTempDirectory("table").toFile();
    try {
      Schema schema = new Schema(Types.NestedField.required(1, "id", Types.StringType.get()));
      Table table = new HadoopTables(hadoop).create(schema, folder.getPath());
      var requests = List.of(fiveRows(table));
      Runnable first = ThrowingRunnable.unchecked(() -> committer(table, hadoop).commit(requests));
      if (!overlaps) {
        first.run();
      }
      IcebergCommitter second = committer(table, hadoop);
      MEANWHILE.set(overlaps ? first : null);
      second.commit(requests);
      table.refresh();
      return table.currentSnapshot().summary().get("total-records");
    } finally {
      FileUtil.fullyDelete(folder);
    }
  }

  /** Two committers get the same five rows each time. */
  public static void main(String[] args) throws Exception {
    String rows = storedRows(false) + " and " + storedRows(true);
    System.out.println("rows if two commits follow each other, and if they overlap: " + rows);
    System.exit(rows.equals("5 and 10") ? 0 : 1);
  }
}
