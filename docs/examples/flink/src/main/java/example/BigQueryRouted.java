package example;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.sinkproof.Contract;
import io.sinkproof.FailurePolicy;
import io.sinkproof.Guarantee;
import io.sinkproof.Row;
import io.sinkproof.Service;
import io.sinkproof.Setup;
import io.sinkproof.SinkUnderTest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.flink.api.connector.sink2.Sink;
import org.apache.flink.api.connector.sink2.SinkWriter;

/** At least once to one BigQuery table per region, which the writer creates when it needs it. */
public final class BigQueryRouted implements SinkUnderTest<BigQueryRouted.Order> {
  private static final String TABLES = "projects/p/datasets/shop/tables";
  private static final int BATCH_MAX = 500;
  private static final List<Column> COLUMNS =
      List.of(new Column("id", "STRING"), new Column("region", "STRING"));

  /** A row of any of the tables. */
  public record Order(String id, String region) {}

  private record Column(String name, String type) {}

  private record Reference(String projectId, String datasetId, String tableId) {}

  private record Table(Reference tableReference, Map<String, List<Column>> schema) {}

  @Override
  public Contract contract() {
    return new Contract(Service.BIGQUERY, Guarantee.AT_LEAST_ONCE, TABLES + "/eu", "id")
        .schema(RestClient.JSON.toJson(COLUMNS))
        .rows(RestClient.JSON.toJson(new Order("order", "eu")))
        .routeBy("region", Map.of("us", TABLES + "/us", "asia", TABLES + "/asia"))
        .createsDestination()
        .onFailure(FailurePolicy.DROP);
  }

  @Override
  public Sink<Order> sink(Setup setup) {
    String base = "http://" + setup.endpoint() + "/bigquery/v2/" + TABLES;
    return context -> new Writer(new RestClient(base), new TreeMap<>());
  }

  @Override
  public Order record(Row row) {
    return new Order(row.text("id"), row.text("region"));
  }

  private record Writer(RestClient client, Map<String, List<Order>> batches)
      implements SinkWriter<Order> {
    @Override
    public void write(Order order, Context context) throws IOException, InterruptedException {
      String table = order.region();
      batches.computeIfAbsent(table, key -> new ArrayList<>()).add(order);
      if (batches.get(table).size() == BATCH_MAX) {
        insert(table, batches.remove(table));
      }
    }

    @Override
    public void flush(boolean endOfInput) throws IOException, InterruptedException {
      for (var batch : batches.entrySet()) {
        insert(batch.getKey(), batch.getValue());
      }
      batches.clear();
    }

    private void insert(String table, List<Order> batch) throws IOException, InterruptedException {
      List<Order> orders = batch;
      for (int attempt = 1; ; attempt++) {
        var rows = orders.stream().map(order -> Map.of("json", order)).toList();
        var response = client.post("/" + table + "/insertAll", Map.of("rows", rows));
        if (response.status().equals("OK")) {
          orders = toRetry(orders, response.body());
        } else if (response.status().equals("NOT_FOUND")) {
          create(table);
        }
        if (orders.isEmpty()) {
          return;
        }
        RestClient.backOff(attempt, response);
      }
    }

    /** An invalid row is dropped. It stops the others of its request, which are sent again. */
    private static List<Order> toRetry(List<Order> orders, JsonObject response) {
      List<Order> retried = new ArrayList<>();
      if (response.has("insertErrors")) {
        for (JsonElement item : response.getAsJsonArray("insertErrors")) {
          JsonObject entry = item.getAsJsonObject();
          JsonObject error = entry.getAsJsonArray("errors").get(0).getAsJsonObject();
          if (!error.get("reason").getAsString().equals("invalid")) {
            retried.add(orders.get(entry.get("index").getAsInt()));
          }
        }
      }
      return retried;
    }

    /** Another subtask may be faster, or a rate limit may apply. The next insert shows the result. */
    private RestClient.Response create(String table) throws IOException {
      return client.post("", new Table(new Reference("p", "shop", table), Map.of("fields", COLUMNS)));
    }

    @Override
    public void close() {}
  }
}
