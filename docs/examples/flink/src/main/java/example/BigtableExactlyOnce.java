package example;

import io.sinkproof.Contract;
import io.sinkproof.Guarantee;
import io.sinkproof.Row;
import io.sinkproof.Service;
import io.sinkproof.Setup;
import io.sinkproof.SinkUnderTest;
import org.apache.flink.api.connector.sink2.Sink;

/** Run as {@code sinkproof check example.BigtableExactlyOnce --classpath CP}. */
public final class BigtableExactlyOnce implements SinkUnderTest<String> {
  @Override
  public Contract contract() {
    String destination = "projects/p/instances/i/tables/orders";
    return new Contract(Service.BIGTABLE, Guarantee.EXACTLY_ONCE, destination, "id")
        .schema("f")
        .fields("id");
  }

  @Override
  public Sink<String> sink(Setup setup) {
    Endpoint endpoint = Endpoint.parse(setup.endpoint());
    return new TwoPhaseSink(() -> new BigtableTarget(endpoint));
  }

  @Override
  public String record(Row row) {
    return row.text("id");
  }
}
