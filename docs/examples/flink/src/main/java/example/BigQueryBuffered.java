package example;

import io.sinkproof.Contract;
import io.sinkproof.Guarantee;
import io.sinkproof.Row;
import io.sinkproof.Service;
import io.sinkproof.Setup;
import io.sinkproof.SinkUnderTest;
import org.apache.flink.api.connector.sink2.Sink;

/** Run as {@code sinkproof check example.BigQueryBuffered --classpath CP}. */
public final class BigQueryBuffered implements SinkUnderTest<BufferedStreamSink.Order> {
  @Override
  public Contract contract() {
    return new Contract(Service.BIGQUERY, Guarantee.EXACTLY_ONCE, BigQueryTarget.TABLE, "id")
        .schema(
            """
            [{"name": "id", "type": "STRING"}, {"name": "payload", "type": "STRING"}]""")
        .padding("payload")
        .count("batch_size", 100, 1, 500);
  }

  @Override
  public Sink<BufferedStreamSink.Order> sink(Setup setup) {
    return new BufferedStreamSink(Endpoint.parse(setup.endpoint()), setup.count("batch_size"));
  }

  @Override
  public BufferedStreamSink.Order record(Row row) {
    return new BufferedStreamSink.Order(row.text("id"), row.text("payload"));
  }
}
