package example;

import io.sinkproof.Changelog;
import io.sinkproof.Contract;
import java.util.List;
import org.apache.iceberg.flink.sink.IcebergSink;

/** IcebergSink with updates and deletes by key. */
public final class Upserts extends Orders {
  @Override
  public Contract contract() {
    return super.contract().changelog(Changelog.UPSERTS, "version");
  }

  @Override
  void configure(IcebergSink.Builder builder) {
    builder.upsert(true).equalityFieldColumns(List.of("id"));
  }
}
