package upstream;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FSDataInputStream;
import org.apache.hadoop.fs.FileUtil;
import org.apache.hadoop.fs.LocalFileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.iceberg.DataFiles;
import org.apache.iceberg.Schema;
import org.apache.iceberg.Table;
import org.apache.iceberg.hadoop.HadoopTables;
import org.apache.iceberg.types.Types;

/**
 * HadoopTableOperations takes a new version number before it reads that version. If the read after
 * a commit fails, the next commit builds on the old metadata and drops a snapshot. This needs only
 * Iceberg, and exits with status 0 if the bug occurs.
 */
public final class SnapshotLoss {
  private static final AtomicBoolean FAILS = new AtomicBoolean();

  private SnapshotLoss() {}

  /** Local files, with one failed read. */
  public static final class FlakyFiles extends LocalFileSystem {
    @Override
    public FSDataInputStream open(Path path, int bufferSize) throws IOException {
      if (path.getName().equals("v3.metadata.json") && FAILS.getAndSet(false)) {
        throw new IOException("a planned failure");
      }
      return super.open(path, bufferSize);
    }
  }

  private static String storedRows(boolean fails) throws IOException {
    FAILS.set(fails);
    Configuration hadoop = new Configuration();
    hadoop.set("fs.file.impl", FlakyFiles.class.getName());
    HadoopTables tables = new HadoopTables(hadoop);
    File folder = Files.createTempDirectory("table").toFile();
    try {
      Schema schema = new Schema(Types.NestedField.required(1, "id", Types.StringType.get()));
      Table table = tables.create(schema, folder.getPath());
      for (int i = 0; i < 3; i++) {
        var file = DataFiles.builder(table.spec()).withPath(i + ".avro").withFileSizeInBytes(1);
        table.newAppend().appendFile(file.withRecordCount(5).build()).commit();
      }
      return tables.load(folder.getPath()).currentSnapshot().summary().get("total-records");
    } finally {
      FileUtil.fullyDelete(folder);
    }
  }

  /** Three commits of five rows succeed each time. */
  public static void main(String[] args) throws IOException {
    String rows = storedRows(false) + " and " + storedRows(true);
    System.out.println("rows without, and with, a failed read: " + rows);
    System.exit(rows.equals("15 and 10") ? 0 : 1);
  }
}
