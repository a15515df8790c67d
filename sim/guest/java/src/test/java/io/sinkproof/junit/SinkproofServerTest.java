package io.sinkproof.junit;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class SinkproofServerTest {
  private static final String TOPIC = "projects/p/topics/orders";
  private static final List<String> ROWS = List.of("{\"id\": \"a\"}", "{\"id\": \"b\"}");

  @RegisterExtension
  static final SinkproofServer SERVER =
      new SinkproofServer("--guarantee", "at-least-once", "--key", "id").create(TOPIC);

  private static void publish(String id) throws IOException {
    URI uri = URI.create("http://" + SERVER.endpoint() + "/v1/" + TOPIC + ":publish");
    HttpURLConnection http = (HttpURLConnection) uri.toURL().openConnection();
    http.setDoOutput(true);
    http.setReadTimeout(60_000);
    String body = "{\"messages\": [{\"attributes\": {\"id\": \"" + id + "\"}}]}";
    http.getOutputStream().write(body.getBytes(StandardCharsets.UTF_8));
    http.getInputStream().close();
  }

  private static void publishWithRetries(String id) throws IOException {
    for (int attempt = 1; ; attempt++) {
      try {
        publish(id);
        return;
      } catch (IOException e) {
        if (attempt == 100) {
          throw e;
        }
      }
    }
  }

  @Test
  void aWriterThatRetriesPassesEverySeed() {
    for (int seed = 1; seed <= 3; seed++) {
      SERVER.assertDelivers(
          seed,
          ROWS,
          () -> {
            publishWithRetries("a");
            publishWithRetries("b");
          });
    }
  }

  @Test
  void aLostRowFailsWithItsSeedAndKey() {
    String message =
        assertThrows(
                AssertionError.class,
                () -> SERVER.assertDelivers(1, ROWS, () -> publishWithRetries("a")))
            .getMessage();
    assertTrue(message.startsWith("seed 1: ") && message.contains("\"b\""), message);
  }

  @Test
  void theDestinationExistsBeforeEachTest() throws IOException {
    publish("a");
  }

  @Test
  void aRefusedControlRequestThrows() {
    assertThrows(
        IllegalArgumentException.class, () -> SERVER.control("create", Map.of("name", "nothing")));
  }
}
