package example;

import io.sinkproof.Contract;
import io.sinkproof.Guarantee;
import io.sinkproof.Row;
import io.sinkproof.Service;
import io.sinkproof.Setup;
import io.sinkproof.SinkUnderTest;
import org.apache.flink.api.common.serialization.SimpleStringEncoder;
import org.apache.flink.api.connector.sink2.Sink;
import org.apache.flink.configuration.MemorySize;
import org.apache.flink.connector.file.sink.FileSink;
import org.apache.flink.core.fs.Path;
import org.apache.flink.streaming.api.functions.sink.filesystem.rollingpolicies.DefaultRollingPolicy;

/** FileSink on Cloud Storage, through Flink's own file system. */
public final class BucketFiles implements SinkUnderTest<String> {
  private static final String FOLDER = "gs://shop/orders";

  @Override
  public Contract contract() {
    return new Contract(Service.STORAGE, Guarantee.EXACTLY_ONCE, FOLDER, "id")
        .bytes("part_size", 4096, 1, 4096);
  }

  @Override
  public Sink<String> sink(Setup setup) {
    MemorySize size = new MemorySize(setup.bytes("part_size"));
    return FileSink.forRowFormat(new Path(FOLDER), new SimpleStringEncoder<String>())
        .withRollingPolicy(DefaultRollingPolicy.builder().withMaxPartSize(size).build())
        .build();
  }

  @Override
  public String record(Row row) {
    return row.json();
  }
}
