package example;

import io.sinkproof.Contract;
import io.sinkproof.Guarantee;
import io.sinkproof.Row;
import io.sinkproof.Service;
import io.sinkproof.Setup;
import io.sinkproof.SinkUnderTest;
import org.apache.flink.api.connector.sink2.Sink;

/** Run as {@code sinkproof check example.BigQueryExactlyOnce --classpath CP}. */
public final class BigQueryExactlyOnce implements SinkUnderTest<String> {
  @Override
  public Contract contract() {
    String destination = BigQueryTarget.TABLE;
    return new Contract(Service.BIGQUERY, Guarantee.EXACTLY_ONCE, destination, "id")
        .schema("[{\"name\": \"id\", \"type\": \"STRING\"}]")
        .fields("id");
  }

  @Override
  public Sink<String> sink(Setup setup) {
    Endpoint endpoint = Endpoint.parse(setup.endpoint());
    return new TwoPhaseSink(() -> new BigQueryTarget(endpoint));
  }

  @Override
  public String record(Row row) {
    return row.text("id");
  }
}
