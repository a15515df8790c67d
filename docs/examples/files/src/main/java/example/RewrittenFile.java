package example;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sinkproof.Contract;
import io.sinkproof.Guarantee;
import io.sinkproof.Row;
import io.sinkproof.Service;
import io.sinkproof.Setup;
import io.sinkproof.SinkUnderTest;
import io.sinkproof.files.ModelFileSystem;
import java.io.IOException;
import java.util.UUID;
import org.apache.flink.api.connector.sink2.Sink;
import org.apache.flink.api.connector.sink2.SinkWriter;
import org.apache.flink.api.connector.sink2.WriterInitContext;
import org.apache.flink.core.fs.FileSystem;
import org.apache.flink.core.fs.Path;

/**
 * At each checkpoint, a writer replaces its file with one that also has the new rows. That is
 * correct under POSIX. It loses rows on HDFS, because it ignores the result of the rename.
 */
public final class RewrittenFile implements SinkUnderTest<String> {
  @Override
  public Contract contract() {
    return new Contract(Service.FILES, Guarantee.AT_LEAST_ONCE, "orders", "id");
  }

  @Override
  public Sink<String> sink(Setup setup) {
    return new MergingSink(new Path(ModelFileSystem.mount(setup, true), "orders"));
  }

  @Override
  public String record(Row row) {
    return row.json();
  }

  private record MergingSink(Path directory) implements Sink<String> {
    @Override
    public SinkWriter<String> createWriter(WriterInitContext context) {
      return new Merger(new Path(directory, UUID.randomUUID() + ".jsonl"), new StringBuilder());
    }
  }

  private record Merger(Path file, StringBuilder lines) implements SinkWriter<String> {
    @Override
    public void write(String row, Context context) {
      lines.append(row).append('\n');
    }

    @Override
    public void flush(boolean endOfInput) throws IOException {
      if (lines.isEmpty()) {
        return;
      }
      FileSystem files = file.getFileSystem();
      Path merged = new Path(file.getParent(), "_temporary/" + file.getName());
      try (var out = files.create(merged, FileSystem.WriteMode.OVERWRITE)) {
        if (files.exists(file)) {
          try (var in = files.open(file)) {
            out.write(in.readAllBytes());
          }
        }
        out.write(lines.toString().getBytes(UTF_8));
        out.sync();
      }
      files.rename(merged, file);
      lines.setLength(0);
    }

    @Override
    public void close() {}
  }
}
