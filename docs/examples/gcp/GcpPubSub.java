import com.google.protobuf.ByteString;
import com.google.pubsub.v1.PubsubMessage;
import io.github.flink.gcp.connector.pubsub.sink.PubSubPublisherOptions;
import io.github.flink.gcp.connector.pubsub.sink.PubSubSink;
import io.github.flink.gcp.connector.pubsub.sink.TopicDestination;
import io.sinkproof.Contract;
import io.sinkproof.Guarantee;
import io.sinkproof.Row;
import io.sinkproof.Service;
import io.sinkproof.Setup;
import org.apache.flink.api.connector.sink2.Sink;

/** Messages to two topics, which the sink creates. */
public class GcpPubSub extends Parcels {
  @Override
  public Contract contract() {
    return routed(Service.PUBSUB, Guarantee.AT_LEAST_ONCE, "projects/p/topics/", "id")
        .createsDestination()
        .count("batch_rows", 100, 1, 100)
        .count("in_flight", 1000, 1, 1000);
  }

  @Override
  public Sink<String> sink(Setup setup) {
    return PubSubSink.<String>builder()
        .destinationResolver((json, context) -> TopicDestination.of("p", kindOf(json)))
        .serializer(json -> isWritten(json) ? messageOf(json) : null)
        .publisherOptions(limits(setup).build())
        .failedMessageHandler(deadLetters(setup))
        .emulatorEndpoint(setup.endpoint())
        .build();
  }

  private static PubSubPublisherOptions.Builder limits(Setup setup) {
    return PubSubPublisherOptions.builder()
        .batchElementCountThreshold(setup.count("batch_rows"))
        .maxInFlightMessages(setup.count("in_flight"));
  }

  private static PubsubMessage messageOf(String json) {
    return PubsubMessage.newBuilder().setData(ByteString.copyFromUtf8(json)).build();
  }

  /** Messages with ordering keys, which wait while their topic is created. */
  public static class Ordered extends Parcels {
    @Override
    public Contract contract() {
      return new Contract(Service.PUBSUB, Guarantee.AT_LEAST_ONCE, "projects/p/topics/loads", "id")
          .rows("{\"id\": \"a\", \"van\": \"north\"}")
          .orderBy("van")
          .createsDestination()
          .count("batch_rows", 100, 1, 100)
          .count("in_flight", 1000, 1, 1000);
    }

    @Override
    public Sink<String> sink(Setup setup) {
      return PubSubSink.<String>builder()
          .topic(TopicDestination.of("p", "loads"))
          .serializer(
              json -> messageOf(json).toBuilder().setOrderingKey(new Row(json).text("van")).build())
          .publisherOptions(limits(setup).enableMessageOrdering(true).build())
          .emulatorEndpoint(setup.endpoint())
          .build();
    }
  }
}
