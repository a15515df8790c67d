package io.sinkproof.files;

import io.sinkproof.Contract;
import io.sinkproof.Guarantee;
import io.sinkproof.Row;
import io.sinkproof.Service;
import io.sinkproof.Setup;
import io.sinkproof.SinkUnderTest;
import java.time.Duration;
import org.apache.flink.api.common.serialization.SimpleStringEncoder;
import org.apache.flink.api.connector.sink2.Sink;
import org.apache.flink.configuration.MemorySize;
import org.apache.flink.connector.file.sink.FileSink;
import org.apache.flink.core.fs.Path;
import org.apache.flink.core.io.SimpleVersionedSerializer;
import org.apache.flink.streaming.api.functions.sink.filesystem.BucketAssigner;
import org.apache.flink.streaming.api.functions.sink.filesystem.RollingPolicy;
import org.apache.flink.streaming.api.functions.sink.filesystem.bucketassigners.SimpleVersionedStringSerializer;
import org.apache.flink.streaming.api.functions.sink.filesystem.rollingpolicies.DefaultRollingPolicy;
import org.apache.flink.streaming.api.functions.sink.filesystem.rollingpolicies.OnCheckpointRollingPolicy;

/**
 * Runs Flink's {@link FileSink}, in the version that is on the class path, on a {@link
 * ModelFileSystem}. Each row becomes a line with its JSON text.
 */
public abstract class FileSinkUnderTest implements SinkUnderTest<String> {
  private static final String DIRECTORY = "orders";

  /**
   * Applies your job's settings. A rolling policy, bucket assigner or check interval that you set
   * here replaces the one drawn for the run.
   */
  protected abstract void configure(FileSink.DefaultRowFormatBuilder<String> builder);

  @Override
  public Contract contract() {
    Duration minute = Duration.ofMinutes(1);
    return new Contract(Service.FILES, Guarantee.EXACTLY_ONCE, DIRECTORY, "id")
        .flag("roll_on_checkpoint", false)
        .bytes("part_size", 4096, 1, 4096)
        .duration("rollover", minute, Duration.ofMillis(100), minute)
        .count("buckets", 1, 1, 3)
        .flag("sync_directories", false);
  }

  @Override
  public Sink<String> sink(Setup setup) {
    Path root = ModelFileSystem.mount(setup, setup.flag("sync_directories"));
    FileSink.DefaultRowFormatBuilder<String> builder =
        FileSink.forRowFormat(new Path(root, DIRECTORY), new SimpleStringEncoder<String>())
            .withRollingPolicy(rollingPolicy(setup))
            .withBucketCheckInterval(setup.duration("rollover").toMillis())
            .withBucketAssigner(new HashBuckets(setup.count("buckets")));
    configure(builder);
    return builder.build();
  }

  @Override
  public String record(Row row) {
    return row.json();
  }

  private static RollingPolicy<String, String> rollingPolicy(Setup setup) {
    return setup.flag("roll_on_checkpoint")
        ? OnCheckpointRollingPolicy.build()
        : DefaultRollingPolicy.builder()
            .withMaxPartSize(new MemorySize(setup.bytes("part_size")))
            .withRolloverInterval(setup.duration("rollover"))
            .build();
  }

  private record HashBuckets(int count) implements BucketAssigner<String, String> {
    @Override
    public String getBucketId(String row, Context context) {
      return "bucket-" + Math.floorMod(row.hashCode(), count);
    }

    @Override
    public SimpleVersionedSerializer<String> getSerializer() {
      return SimpleVersionedStringSerializer.INSTANCE;
    }
  }
}
