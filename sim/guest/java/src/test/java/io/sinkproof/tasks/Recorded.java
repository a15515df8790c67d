package io.sinkproof.tasks;

import io.sinkproof.Contract;
import io.sinkproof.Guarantee;
import io.sinkproof.Row;
import io.sinkproof.conformance.Cluster;
import java.util.List;
import org.apache.flink.core.fs.Path;
import org.apache.flink.streaming.api.datastream.DataStream;
import org.apache.flink.types.RowKind;

/**
 * The recording operators under the engine. Rows are also stored, so that a run goes to its end.
 */
public final class Recorded extends OnFiles {
  @Override
  public Contract contract() {
    return contractFor(Guarantee.AT_LEAST_ONCE);
  }

  @Override
  void attach(DataStream<String> rows, Path directory) {
    DataStream<String> ids =
        rows.map(
            row -> {
              store(directory, List.of(row));
              return new Row(row, RowKind.INSERT).text("id");
            });
    new Cluster.Submission(1, false, true, true).attach(ids);
  }
}
