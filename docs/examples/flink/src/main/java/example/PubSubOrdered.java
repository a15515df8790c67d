package example;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sinkproof.Contract;
import io.sinkproof.Guarantee;
import io.sinkproof.Row;
import io.sinkproof.Service;
import io.sinkproof.Setup;
import io.sinkproof.SinkUnderTest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.flink.api.connector.sink2.Sink;
import org.apache.flink.api.connector.sink2.SinkWriter;

/** At least once to Pub/Sub, in order per customer, with a dead-letter topic. */
public final class PubSubOrdered implements SinkUnderTest<PubSubOrdered.Order> {
  private static final String TOPIC = "projects/p/topics/orders";
  private static final String DEAD_LETTERS = "projects/p/topics/dead-letters";

  /** A negative quantity is invalid. */
  public record Order(String id, String customer, long quantity) {}

  @Override
  public Contract contract() {
    return new Contract(Service.PUBSUB, Guarantee.AT_LEAST_ONCE, TOPIC, "id")
        .rows(RestClient.JSON.toJson(new Order("order", "customer", 1)))
        .badRows(RestClient.JSON.toJson(new Order("order", "customer", -1)))
        .orderBy("customer")
        .deadLetters(DEAD_LETTERS)
        .count("batch_size", 100, 1, 1000);
  }

  @Override
  public Sink<Order> sink(Setup setup) {
    String base = "http://" + setup.endpoint() + "/v1/";
    int batchSize = setup.count("batch_size");
    return context -> new Writer(new RestClient(base), batchSize, new TreeMap<>());
  }

  @Override
  public Order record(Row row) {
    return new Order(row.text("id"), row.text("customer"), row.integer("quantity"));
  }

  private record Writer(RestClient client, int batchSize, Map<String, List<Order>> batches)
      implements SinkWriter<Order> {
    @Override
    public void write(Order order, Context context) throws IOException, InterruptedException {
      if (order.quantity() < 0) {
        sendDeadLetter(order);
        return;
      }
      List<Order> batch = batches.computeIfAbsent(order.customer(), key -> new ArrayList<>());
      batch.add(order);
      if (batch.size() >= batchSize) {
        send(batches.remove(order.customer()));
      }
    }

    @Override
    public void flush(boolean endOfInput) throws IOException, InterruptedException {
      for (List<Order> batch : batches.values()) {
        send(batch);
      }
      batches.clear();
    }

    /** Pub/Sub refuses a whole request for one invalid message, so a refused batch is halved. */
    private void send(List<Order> batch) throws IOException, InterruptedException {
      if (publish(TOPIC, batch)) {
        return;
      }
      if (batch.size() == 1) {
        sendDeadLetter(batch.get(0));
      } else {
        send(batch.subList(0, batch.size() / 2));
        send(batch.subList(batch.size() / 2, batch.size()));
      }
    }

    private void sendDeadLetter(Order order) throws IOException, InterruptedException {
      if (!publish(DEAD_LETTERS, List.of(order))) {
        throw new IOException("the dead-letter topic refused " + order);
      }
    }

    /** Returns false if the request is invalid. */
    private boolean publish(String topic, List<Order> orders)
        throws IOException, InterruptedException {
      var request = Map.of("messages", orders.stream().map(Message::of).toList());
      for (int attempt = 1; ; attempt++) {
        RestClient.Response response = client.post(topic + ":publish", request);
        if (List.of("OK", "INVALID_ARGUMENT").contains(response.status())) {
          return response.status().equals("OK");
        }
        RestClient.backOff(attempt, response);
      }
    }

    @Override
    public void close() {}
  }

  private record Message(String data, String orderingKey) {
    static Message of(Order order) {
      byte[] data = RestClient.JSON.toJson(order).getBytes(UTF_8);
      return new Message(Base64.getEncoder().encodeToString(data), order.customer());
    }
  }
}
