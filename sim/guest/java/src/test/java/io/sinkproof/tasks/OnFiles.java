package io.sinkproof.tasks;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sinkproof.Contract;
import io.sinkproof.Guarantee;
import io.sinkproof.Row;
import io.sinkproof.Service;
import io.sinkproof.Setup;
import io.sinkproof.StreamUnderTest;
import io.sinkproof.files.ModelFileSystem;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import org.apache.flink.api.common.typeinfo.TypeInformation;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.core.fs.FSDataOutputStream;
import org.apache.flink.core.fs.FileSystem;
import org.apache.flink.core.fs.Path;
import org.apache.flink.streaming.api.datastream.DataStream;

/** Operators that store rows in files. tools/java-tasks has the verdict that each must get. */
abstract class OnFiles implements StreamUnderTest<String> {
  private static final String DIRECTORY = "orders";

  static Contract contractFor(Guarantee guarantee) {
    return new Contract(Service.FILES, guarantee, DIRECTORY, "id");
  }

  static Path mount(Setup setup) {
    return new Path(ModelFileSystem.mount(setup, true), DIRECTORY);
  }

  /** Writes a hidden file, and returns the name that {@link #publish} gives it. */
  static String stage(Path directory, List<? extends CharSequence> rows) throws IOException {
    String name = "part-" + UUID.randomUUID();
    Path hidden = new Path(directory, "." + name);
    try (FSDataOutputStream file =
        directory.getFileSystem().create(hidden, FileSystem.WriteMode.NO_OVERWRITE)) {
      file.write((String.join("\n", rows) + "\n").getBytes(UTF_8));
      file.sync();
    }
    return name;
  }

  /** Does nothing if the file was published before. */
  static void publish(Path directory, String name) throws IOException {
    directory.getFileSystem().rename(new Path(directory, "." + name), new Path(directory, name));
  }

  static void store(Path directory, List<? extends CharSequence> rows) throws IOException {
    if (!rows.isEmpty()) {
      publish(directory, stage(directory, rows));
    }
  }

  abstract void attach(DataStream<String> rows, Path directory);

  @Override
  public void attach(DataStream<String> rows, Setup setup) {
    attach(rows, mount(setup));
  }

  @Override
  public Contract contract() {
    return contractFor(Guarantee.EXACTLY_ONCE);
  }

  @Override
  public TypeInformation<String> type() {
    return Types.STRING;
  }

  @Override
  public String record(Row row) {
    return row.json();
  }
}
