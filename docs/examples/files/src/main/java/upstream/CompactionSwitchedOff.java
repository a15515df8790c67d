package upstream;

import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.flink.api.common.serialization.SimpleStringEncoder;
import org.apache.flink.connector.file.sink.FileSink;
import org.apache.flink.connector.file.sink.compactor.ConcatFileCompactor;
import org.apache.flink.connector.file.sink.compactor.FileCompactStrategy;
import org.apache.flink.core.fs.Path;
import org.apache.flink.streaming.api.functions.sink.filesystem.rollingpolicies.OnCheckpointRollingPolicy;

/**
 * After disableCompact, the placeholder operators finish the compaction that they restore, but keep
 * it in their state. The next restore repeats it on files that are gone, and fails at every
 * restart. This needs only Flink and {@link SteppedJob}, and exits with status 0 if that occurs.
 */
public final class CompactionSwitchedOff {
  private CompactionSwitchedOff() {}

  private static String run(boolean compactsAtFirst) throws Exception {
    AtomicBoolean compacts = new AtomicBoolean(compactsAtFirst);
    try (SteppedJob job = start(compacts)) {
      job.rows(5).checkpoint().rows(5);
      compacts.set(false);
      job.rescale(1);
      for (int i = 0; i < 3; i++) {
        job.rows(5).checkpoint();
      }
      return job.fail().rows(5).finish();
    }
  }

  private static SteppedJob start(AtomicBoolean compacts) throws Exception {
    return new SteppedJob(
        (rows, directory) -> {
          var sink = FileSink.forRowFormat(new Path(directory), new SimpleStringEncoder<String>());
          sink.withRollingPolicy(OnCheckpointRollingPolicy.build());
          if (compacts.get()) {
            var strategy = FileCompactStrategy.Builder.newBuilder().enableCompactionOnCheckpoint(1);
            sink.enableCompact(strategy.build(), new ConcatFileCompactor());
          } else {
            sink.disableCompact();
          }
          rows.sinkTo(sink.build()).uid("files");
        });
  }

  /** Each job writes 30 rows. */
  public static void main(String[] args) throws Exception {
    String plain = run(false);
    String switched = run(true);
    System.out.println("never compacted: " + plain + "\ncompaction switched off: " + switched);
    System.exit(plain.equals("30 rows") && switched.startsWith("failed") ? 0 : 1);
  }
}
