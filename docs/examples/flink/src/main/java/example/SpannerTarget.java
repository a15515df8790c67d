package example;

import com.google.cloud.spanner.DatabaseId;
import com.google.cloud.spanner.Mutation;
import com.google.cloud.spanner.Spanner;
import com.google.cloud.spanner.SpannerOptions;
import java.util.List;

/** An upsert per order, so a replay changes nothing. */
final class SpannerTarget implements Target {
  static final String SCHEMA = "CREATE TABLE orders (id STRING(MAX)) PRIMARY KEY (id)";
  private final Spanner client;

  SpannerTarget(Endpoint endpoint) {
    client =
        SpannerOptions.newBuilder()
            .setProjectId("p")
            .setEmulatorHost(endpoint.address())
            .setBuiltInMetricsEnabled(false)
            .setNumChannels(1)
            .build()
            .getService();
  }

  @Override
  public void createDestination() throws Exception {
    client.getDatabaseAdminClient().createDatabase("i", "shop", List.of(SCHEMA)).get();
  }

  @Override
  public void write(List<String> orders) {
    List<Mutation> rows =
        orders.stream()
            .map(order -> Mutation.newInsertOrUpdateBuilder("orders").set("id").to(order).build())
            .toList();
    client.getDatabaseClient(DatabaseId.of("p", "i", "shop")).writeAtLeastOnce(rows);
  }

  @Override
  public void close() {
    client.close();
  }
}
