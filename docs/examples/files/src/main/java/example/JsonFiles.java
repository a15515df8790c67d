package example;

import io.sinkproof.files.FileSinkUnderTest;
import org.apache.flink.connector.file.sink.FileSink;
import org.apache.flink.streaming.api.functions.sink.filesystem.OutputFileConfig;

/** FileSink with a row on each line. */
public final class JsonFiles extends FileSinkUnderTest {
  @Override
  protected void configure(FileSink.DefaultRowFormatBuilder<String> builder) {
    builder.withOutputFileConfig(new OutputFileConfig("orders", ".jsonl")).disableCompact();
  }
}
