package example;

import io.sinkproof.Contract;
import io.sinkproof.Guarantee;
import io.sinkproof.Row;
import io.sinkproof.Service;
import io.sinkproof.Setup;
import io.sinkproof.SinkUnderTest;
import java.time.Duration;
import org.apache.flink.api.connector.sink2.Sink;

/** Run as {@code sinkproof check example.PubSubAsync --classpath CP}. */
public final class PubSubAsync implements SinkUnderTest<String> {
  @Override
  public Contract contract() {
    return new Contract(Service.PUBSUB, Guarantee.AT_LEAST_ONCE, PubSubTarget.TOPIC, "id")
        .padding("payload")
        .count("batch_size", 100, 1, 1000)
        .count("max_in_flight", 4, 1, 16)
        .duration("linger", Duration.ofSeconds(1), Duration.ofMillis(50), Duration.ofSeconds(30));
  }

  @Override
  public Sink<String> sink(Setup setup) {
    return new AsyncPublishSink(
        Endpoint.parse(setup.endpoint()),
        setup.count("batch_size"),
        setup.count("max_in_flight"),
        setup.duration("linger"));
  }

  @Override
  public String record(Row row) {
    return row.json();
  }
}
