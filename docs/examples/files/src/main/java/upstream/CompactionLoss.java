package upstream;

import java.util.List;
import org.apache.flink.api.common.serialization.SimpleStringEncoder;
import org.apache.flink.connector.file.sink.FileSink;
import org.apache.flink.connector.file.sink.compactor.ConcatFileCompactor;
import org.apache.flink.connector.file.sink.compactor.FileCompactStrategy;
import org.apache.flink.core.fs.Path;
import org.apache.flink.streaming.api.functions.sink.filesystem.rollingpolicies.OnCheckpointRollingPolicy;

/**
 * Two bugs in CompactorOperator.endInput. This needs only Flink and {@link SteppedJob}, and exits
 * with status 0 if both occur.
 */
public final class CompactionLoss {
  private CompactionLoss() {}

  /**
   * The operator does not restore lastKnownCheckpointId. If the input ends before the next barrier,
   * endInput submits only the requests up to checkpoint 1, and the job finishes without the rest.
   */
  private static String endAfterRestore(boolean compacts) throws Exception {
    try (SteppedJob job = start(compacts, true)) {
      return job.rows(5).checkpoint().rows(5).checkpoint().fail().rows(5).finish();
    }
  }

  /**
   * endInput renames a file before a checkpoint has recorded that it is finished. The last
   * checkpoint still has it in progress, so the writer cannot be restored.
   */
  private static String failAtEnd(boolean compacts) throws Exception {
    try (SteppedJob job = start(compacts, false)) {
      return job.rows(15).checkpoint().endAndFail().finish();
    }
  }

  private static SteppedJob start(boolean compacts, boolean rollsOnCheckpoint) throws Exception {
    return new SteppedJob(
        (rows, directory) -> {
          var sink = FileSink.forRowFormat(new Path(directory), new SimpleStringEncoder<String>());
          if (rollsOnCheckpoint) {
            sink.withRollingPolicy(OnCheckpointRollingPolicy.build());
          }
          if (compacts) {
            var strategy = FileCompactStrategy.Builder.newBuilder().enableCompactionOnCheckpoint(1);
            sink.enableCompact(strategy.build(), new ConcatFileCompactor());
          }
          rows.sinkTo(sink.build()).uid("files");
        });
  }

  /** Each job writes 15 rows. */
  public static void main(String[] args) throws Exception {
    List<String> plain = List.of(endAfterRestore(false), failAtEnd(false));
    List<String> compacted = List.of(endAfterRestore(true), failAtEnd(true));
    System.out.println("without compaction: " + plain + "\nwith compaction: " + compacted);
    boolean isShown =
        plain.equals(List.of("15 rows", "15 rows"))
            && compacted.get(0).equals("10 rows")
            && compacted.get(1).contains("FileNotFoundException");
    System.exit(isShown ? 0 : 1);
  }
}
