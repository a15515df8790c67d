package example;

import org.apache.iceberg.flink.sink.IcebergSink;

/** IcebergSink with its defaults. */
public final class Appends extends Orders {
  @Override
  void configure(IcebergSink.Builder builder) {}
}
