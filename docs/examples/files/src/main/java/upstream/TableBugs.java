package upstream;

import java.util.List;
import org.apache.flink.table.api.TableDescriptor;
import org.apache.flink.table.api.bridge.java.StreamTableEnvironment;

/**
 * Two bugs of the SQL connector filesystem. This needs only Flink and {@link SteppedJob}, and exits
 * with status 0 if both occur.
 */
public final class TableBugs {
  private TableBugs() {}

  /**
   * AbstractStreamingWriter.endInput commits without a checkpoint. If the final checkpoint then
   * fails, the file that the one before has in progress is gone, and the job cannot be restored.
   */
  private static String failBeforeFinalCheckpoint(boolean afterEnd) throws Exception {
    try (SteppedJob job = start(false)) {
      job.rows(10).checkpoint().rows(5);
      return (afterEnd ? job.endAndFail() : job.fail()).rows(5).finish();
    }
  }

  /** CompactOperator.initializeState expects a state for each subtask, which a new one lacks. */
  private static String scaleUp(boolean compacts) throws Exception {
    try (SteppedJob job = start(compacts)) {
      return job.rows(10).checkpoint().rescale(2).rows(5).finish();
    }
  }

  private static SteppedJob start(boolean compacts) throws Exception {
    return new SteppedJob(
        (rows, directory) -> {
          var tables = StreamTableEnvironment.create(rows.getExecutionEnvironment());
          TableDescriptor files =
              TableDescriptor.forConnector("filesystem")
                  .format("json")
                  .option("path", directory)
                  .option("auto-compaction", Boolean.toString(compacts))
                  .build();
          var statements = tables.createStatementSet();
          statements.addInsert(files, tables.fromDataStream(rows)).attachAsDataStream();
        });
  }

  /** Each job writes 15 rows. */
  public static void main(String[] args) throws Exception {
    List<String> end = List.of(failBeforeFinalCheckpoint(false), failBeforeFinalCheckpoint(true));
    System.out.println("a failure before, and after, the end of input: " + end);
    List<String> scaled = List.of(scaleUp(false), scaleUp(true));
    System.out.println("a scale-up without, and with, compaction: " + scaled);
    boolean isShown =
        end.get(0).equals("15 rows")
            && end.get(1).contains("FileNotFoundException")
            && scaled.get(0).equals("15 rows")
            && scaled.get(1).contains("NoSuchElementException");
    System.exit(isShown ? 0 : 1);
  }
}
