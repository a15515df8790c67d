package example;

import com.google.api.core.ApiFutures;
import com.google.api.gax.core.NoCredentialsProvider;
import com.google.api.gax.rpc.ApiExceptions;
import com.google.cloud.pubsub.v1.Publisher;
import com.google.cloud.pubsub.v1.TopicAdminClient;
import com.google.cloud.pubsub.v1.TopicAdminSettings;
import com.google.pubsub.v1.PubsubMessage;
import java.io.IOException;
import java.util.List;

/** A message per order. */
final class PubSubTarget implements Target {
  static final String TOPIC = "projects/p/topics/orders";
  private final Endpoint endpoint;
  private final Publisher publisher;

  PubSubTarget(Endpoint endpoint) throws IOException {
    this.endpoint = endpoint;
    publisher =
        Publisher.newBuilder(TOPIC)
            .setEndpoint(endpoint.address())
            .setChannelProvider(endpoint.channel())
            .setCredentialsProvider(NoCredentialsProvider.create())
            .build();
  }

  @Override
  public void createDestination() throws IOException {
    try (var admin = TopicAdminClient.create(endpoint.configure(TopicAdminSettings.newBuilder()))) {
      admin.createTopic(TOPIC);
    }
  }

  @Override
  public void write(List<String> orders) {
    var results =
        orders.stream()
            .map(order -> PubsubMessage.newBuilder().putAttributes("id", order).build())
            .map(publisher::publish)
            .toList();
    ApiExceptions.callAndTranslateApiException(ApiFutures.allAsList(results));
  }

  @Override
  public void close() {
    publisher.shutdown();
  }
}
