import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.connector.Task;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.errors.RetriableException;
import org.apache.kafka.connect.sink.SinkConnector;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.sink.SinkTask;

/** Writes each call of its task to a file. The first time it sees a record, it does what that says. */
public final class Recorder extends SinkConnector {
  private Map<String, String> settings;

  @Override
  public String version() {
    return "1";
  }

  @Override
  public void start(Map<String, String> given) {
    settings = given;
  }

  @Override
  public Class<? extends Task> taskClass() {
    return RecordingTask.class;
  }

  @Override
  public List<Map<String, String>> taskConfigs(int count) {
    return Collections.nCopies(count, settings);
  }

  @Override
  public void stop() {}

  @Override
  public ConfigDef config() {
    return new ConfigDef();
  }

  /** The task. */
  public static final class RecordingTask extends SinkTask {
    private final Set<String> seen = new HashSet<>();
    private final Set<TopicPartition> held = new HashSet<>();
    private Map<String, String> settings;
    private String nextCommit = "";

    @Override
    public String version() {
      return "1";
    }

    @Override
    public void start(Map<String, String> given) {
      settings = given;
      record("start", Stream.of());
    }

    @Override
    public void open(Collection<TopicPartition> partitions) {
      record("open", partitions.stream().map(it -> "" + it.partition()).sorted());
    }

    @Override
    public void put(Collection<SinkRecord> records) {
      for (SinkRecord it : records) {
        String place = it.kafkaPartition() + ":" + it.kafkaOffset();
        String action = it.value().toString().replaceAll(".*\"(\\w*)\"}", "$1");
        if (action.equals("refuse")) {
          act("hold", it);
          context.timeout(10_000); // A whole rebalance fits into the next poll.
          throw new RetriableException("every time, and so without a line");
        }
        record("put", Stream.of(place));
        if (seen.add(place)) {
          act(action, it);
        } else if (action.equals("retry_and_commit_throws") && seen.add(place + " again")) {
          context.requestCommit();
        }
      }
    }

    private void act(String action, SinkRecord record) {
      TopicPartition partition = new TopicPartition(record.topic(), record.kafkaPartition());
      switch (action) {
        case "commit", "commit_less", "commit_nothing", "commit_throws" -> {
          nextCommit = action;
          context.requestCommit();
        }
        case "retry" -> {
          context.timeout(20);
          throw new RetriableException("as told");
        }
        case "retry_and_commit_throws" -> {
          act("commit_throws", record);
          act("retry", record);
        }
        case "rewind" -> context.offset(partition, Math.max(record.kafkaOffset() - 1, 0));
        case "hold" -> {
          held.add(partition);
          context.pause(partition);
        }
        case "release" -> {
          context.resume(held.toArray(TopicPartition[]::new));
          held.clear();
        }
        case "stall" -> sleep(Long.parseLong(settings.get("recorder.stall.ms")));
        default -> {}
      }
    }

    @Override
    public Map<TopicPartition, OffsetAndMetadata> preCommit(
        Map<TopicPartition, OffsetAndMetadata> offsets) {
      record(
          "preCommit",
          offsets.entrySet().stream()
              .map(it -> it.getKey().partition() + ":" + it.getValue().offset())
              .sorted());
      String action = nextCommit;
      nextCommit = "";
      if (action.equals("commit_throws")) {
        throw new ConnectException("as told");
      }
      Map<TopicPartition, OffsetAndMetadata> result = new HashMap<>(offsets);
      if (action.equals("commit_less")) {
        result.replaceAll((it, at) -> new OffsetAndMetadata(Math.max(at.offset() - 1, 0)));
      }
      return action.equals("commit_nothing") ? Map.of() : result;
    }

    @Override
    public void close(Collection<TopicPartition> partitions) {
      held.removeAll(partitions);
      record("close", partitions.stream().map(it -> "" + it.partition()).sorted());
    }

    @Override
    public void stop() {
      record("stop", Stream.of());
    }

    private void record(String call, Stream<String> arguments) {
      String line = Stream.concat(Stream.of(call), arguments).collect(Collectors.joining(" "));
      try {
        Path file = Path.of(settings.get("recorder.file"));
        Files.writeString(file, line + "\n", StandardOpenOption.APPEND);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    private static void sleep(long millis) {
      try {
        Thread.sleep(millis);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
