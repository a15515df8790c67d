package example;

import com.google.api.services.bigquery.Bigquery;
import com.google.api.services.bigquery.model.Table;
import com.google.api.services.bigquery.model.TableFieldSchema;
import com.google.api.services.bigquery.model.TableReference;
import com.google.api.services.bigquery.model.TableRow;
import com.google.api.services.bigquery.model.TableSchema;
import com.google.bigtable.v2.Mutation;
import com.google.cloud.bigtable.admin.v2.BigtableTableAdminClient;
import com.google.cloud.bigtable.admin.v2.BigtableTableAdminSettings;
import com.google.cloud.bigtable.admin.v2.models.CreateTableRequest;
import com.google.cloud.spanner.SpannerOptions;
import com.google.protobuf.ByteString;
import com.google.pubsub.v1.PublisherGrpc;
import com.google.pubsub.v1.Topic;
import io.grpc.ManagedChannelBuilder;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.function.Consumer;
import org.apache.beam.sdk.extensions.gcp.util.Transport;
import org.apache.beam.sdk.io.gcp.bigquery.BigQueryIO;
import org.apache.beam.sdk.io.gcp.bigquery.BigQueryIO.Write.Method;
import org.apache.beam.sdk.io.gcp.bigtable.BigtableIO;
import org.apache.beam.sdk.io.gcp.pubsub.PubsubIO;
import org.apache.beam.sdk.io.gcp.spanner.SpannerIO;
import org.apache.beam.sdk.transforms.MapElements;
import org.apache.beam.sdk.transforms.SimpleFunction;
import org.apache.beam.sdk.values.KV;
import org.apache.beam.sdk.values.PCollection;
import org.joda.time.Duration;

/** Beam's connectors, each writing to a new table or topic of this name. Add a case for yours. */
record Sinks(String endpoint, String name) {
  private static final String PROJECT = "sinkproof";

  Consumer<PCollection<Long>> create(String mode) throws Exception {
    return switch (mode) {
      case "bigquery-at-least-once" -> {
        createBigQueryTable();
        yield orders -> orders.apply(bigQuery(Method.STORAGE_API_AT_LEAST_ONCE));
      }
      case "bigquery-batch-exactly-once" ->
          orders -> orders.apply(bigQuery(Method.STORAGE_WRITE_API));
      case "bigquery-streaming-exactly-once" ->
          orders ->
              orders.apply(
                  bigQuery(Method.STORAGE_WRITE_API)
                      .withNumStorageWriteApiStreams(2)
                      .withTriggeringFrequency(Duration.standardSeconds(1)));
      case "bigtable-at-least-once" -> bigtable();
      case "pubsub-at-least-once" -> pubsub();
      case "spanner-at-least-once" -> spanner();
      default -> throw new IllegalArgumentException("unknown mode: " + mode);
    };
  }

  private static TableSchema schema() {
    var id = new TableFieldSchema().setName("id").setType("STRING");
    var quantity = new TableFieldSchema().setName("quantity").setType("INT64");
    return new TableSchema().setFields(List.of(id, quantity));
  }

  /** On the default stream, BigQueryIO does not create a table that is reported as NOT_FOUND. */
  private void createBigQueryTable() throws IOException {
    var reference = new TableReference().setProjectId(PROJECT).setDatasetId("shop").setTableId(name);
    new Bigquery.Builder(Transport.getTransport(), Transport.getJsonFactory(), null)
        .setRootUrl("http://" + endpoint)
        .setApplicationName("orders")
        .build()
        .tables()
        .insert(PROJECT, "shop", new Table().setTableReference(reference).setSchema(schema()))
        .execute();
  }

  private BigQueryIO.Write<Long> bigQuery(Method method) {
    return BigQueryIO.<Long>write()
        .to(PROJECT + ":shop." + name)
        .withSchema(schema())
        .withFormatFunction(n -> new TableRow().set("id", "order-" + n).set("quantity", n))
        .withWriteDisposition(BigQueryIO.Write.WriteDisposition.WRITE_APPEND)
        .withoutValidation() // The server creates the dataset with its first table.
        .withMethod(method);
  }

  private Consumer<PCollection<Long>> bigtable() throws IOException {
    URI server = URI.create("http://" + endpoint);
    var settings =
        BigtableTableAdminSettings.newBuilderForEmulator(server.getHost(), server.getPort())
            .setProjectId(PROJECT)
            .setInstanceId("i");
    try (var admin = BigtableTableAdminClient.create(settings.build())) {
      admin.createTable(CreateTableRequest.of(name).addFamily("f"));
    }
    var write =
        BigtableIO.write()
            .withEmulator(endpoint)
            .withProjectId(PROJECT)
            .withInstanceId("i")
            .withTableId(name)
            .withMaxElementsPerBatch(5);
    return orders -> orders.apply(MapElements.via(new ToCells())).apply(write);
  }

  private Consumer<PCollection<Long>> pubsub() {
    String topic = "projects/" + PROJECT + "/topics/" + name;
    var channel = ManagedChannelBuilder.forTarget(endpoint).usePlaintext().build();
    PublisherGrpc.newBlockingStub(channel).createTopic(Topic.newBuilder().setName(topic).build());
    channel.shutdown();
    var write = PubsubIO.writeStrings().to(topic).withMaxBatchSize(5);
    return orders -> orders.apply(MapElements.via(new ToJson())).apply(write);
  }

  private Consumer<PCollection<Long>> spanner() throws Exception {
    var options = SpannerOptions.newBuilder().setProjectId(PROJECT).setEmulatorHost(endpoint);
    try (var client = options.setBuiltInMetricsEnabled(false).build().getService()) {
      String table = "CREATE TABLE orders (id STRING(MAX), quantity INT64) PRIMARY KEY (id)";
      client.getDatabaseAdminClient().createDatabase("i", name, List.of(table)).get();
    }
    var write =
        SpannerIO.write()
            .withHost("http://" + endpoint)
            .withEmulatorHost(endpoint)
            .withProjectId(PROJECT)
            .withInstanceId("i")
            .withDatabaseId(name)
            .withMaxNumRows(5);
    return orders -> orders.apply(MapElements.via(new ToUpsert())).apply(write);
  }

  private static final class ToJson extends SimpleFunction<Long, String> {
    @Override
    public String apply(Long n) {
      return "{\"id\": \"order-" + n + "\", \"quantity\": " + n + "}";
    }
  }

  /** The timestamp is fixed, so a repeated write changes nothing. */
  private static final class ToCells
      extends SimpleFunction<Long, KV<ByteString, Iterable<Mutation>>> {
    @Override
    public KV<ByteString, Iterable<Mutation>> apply(Long n) {
      var cells = List.of(cell("id", "order-" + n), cell("quantity", n.toString()));
      return KV.of(ByteString.copyFromUtf8("order-" + n), cells);
    }

    private static Mutation cell(String column, String value) {
      var cell =
          Mutation.SetCell.newBuilder()
              .setFamilyName("f")
              .setColumnQualifier(ByteString.copyFromUtf8(column))
              .setTimestampMicros(1000)
              .setValue(ByteString.copyFromUtf8(value));
      return Mutation.newBuilder().setSetCell(cell).build();
    }
  }

  private static final class ToUpsert
      extends SimpleFunction<Long, com.google.cloud.spanner.Mutation> {
    @Override
    public com.google.cloud.spanner.Mutation apply(Long n) {
      var row = com.google.cloud.spanner.Mutation.newInsertOrUpdateBuilder("orders");
      return row.set("id").to("order-" + n).set("quantity").to(n).build();
    }
  }
}
