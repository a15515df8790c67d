package io.sinkproof.conformance;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import io.sinkproof.Contract;
import io.sinkproof.Guarantee;
import io.sinkproof.Row;
import io.sinkproof.Service;
import io.sinkproof.Setup;
import io.sinkproof.SinkUnderTest;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.apache.flink.api.connector.sink2.InitContext;
import org.apache.flink.api.connector.sink2.Sink;

/** The recording sink under sinkproof. Each process logs to a file in the folder $CALL_LOGS. */
public final class Recorded implements SinkUnderTest<String> {
  static final String LOGS = "CALL_LOGS";
  private static final String TOPIC = "projects/p/topics/t";
  private static final AtomicLong OPERATORS = new AtomicLong();

  @Override
  public Contract contract() {
    return new Contract(Service.PUBSUB, Guarantee.AT_LEAST_ONCE, TOPIC, "id").fields("id");
  }

  @Override
  public Sink<String> sink(Setup setup) {
    return new RecordingSink(new Live(setup.endpoint(), UUID.randomUUID()));
  }

  @Override
  public String record(Row row) {
    return row.text("id");
  }

  private record Live(String endpoint, UUID run) implements RecordingSink.Outside {
    @Override
    public Consumer<String> newLog(String role, InitContext init) {
      Path file = Path.of(System.getenv(LOGS), ProcessHandle.current().pid() + ".calls");
      Operator operator =
          new Operator(
              run.toString(),
              OPERATORS.incrementAndGet(),
              role.equals("writer"),
              init.getTaskInfo().getIndexOfThisSubtask(),
              init.getTaskInfo().getNumberOfParallelSubtasks(),
              init.getTaskInfo().getAttemptNumber(),
              init.getRestoredCheckpointId().orElse(0));
      return call -> {
        try {
          Files.writeString(file, operator.format() + "\t" + call + "\n", CREATE, APPEND);
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        }
      };
    }

    @Override
    public void deliver(String record) throws IOException {
      URI uri = URI.create("http://" + endpoint + "/v1/" + TOPIC + ":publish");
      HttpURLConnection http = (HttpURLConnection) uri.toURL().openConnection();
      http.setDoOutput(true);
      http.setReadTimeout(20_000);
      http.setRequestProperty("Connection", "close");
      http.setRequestProperty("Content-Type", "application/json");
      String body = "{\"messages\": [{\"attributes\": {\"id\": \"" + record + "\"}}]}";
      http.getOutputStream().write(new Text().serialize(body));
      try (InputStream response = http.getInputStream()) {
        response.readAllBytes();
      } finally {
        http.disconnect();
      }
    }
  }
}
