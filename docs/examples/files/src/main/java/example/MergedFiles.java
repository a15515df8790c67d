package example;

import io.sinkproof.files.FileSinkUnderTest;
import org.apache.flink.connector.file.sink.FileSink;
import org.apache.flink.connector.file.sink.compactor.ConcatFileCompactor;
import org.apache.flink.connector.file.sink.compactor.FileCompactStrategy;
import org.apache.flink.streaming.api.functions.sink.filesystem.rollingpolicies.OnCheckpointRollingPolicy;

/** FileSink with compaction. It loses rows, as upstream.CompactionLoss shows on Flink alone. */
public final class MergedFiles extends FileSinkUnderTest {
  @Override
  protected void configure(FileSink.DefaultRowFormatBuilder<String> builder) {
    var strategy = FileCompactStrategy.Builder.newBuilder().enableCompactionOnCheckpoint(1);
    builder
        .withRollingPolicy(OnCheckpointRollingPolicy.build())
        .enableCompact(strategy.build(), new ConcatFileCompactor());
  }
}
