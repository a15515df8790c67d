package example;

import io.sinkproof.Contract;
import io.sinkproof.Guarantee;
import io.sinkproof.Row;
import io.sinkproof.Service;
import io.sinkproof.Setup;
import io.sinkproof.SinkUnderTest;
import org.apache.flink.api.connector.sink2.Sink;

/** Run as {@code sinkproof check example.PubSubAtLeastOnce --classpath CP}. */
public final class PubSubAtLeastOnce implements SinkUnderTest<String> {
  @Override
  public Contract contract() {
    String destination = PubSubTarget.TOPIC;
    return new Contract(Service.PUBSUB, Guarantee.AT_LEAST_ONCE, destination, "id")
        .fields("id");
  }

  @Override
  public Sink<String> sink(Setup setup) {
    Endpoint endpoint = Endpoint.parse(setup.endpoint());
    return new BatchingSink(() -> new PubSubTarget(endpoint));
  }

  @Override
  public String record(Row row) {
    return row.text("id");
  }
}
