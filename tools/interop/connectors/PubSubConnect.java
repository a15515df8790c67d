import com.google.pubsub.kafka.sink.CloudPubSubSinkTask;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.sink.SinkRecord;

/**
 * Runs the task of Google's Pub/Sub Kafka connector under {@code sinkproof serve --tls}, with its
 * default endpoint and credentials. Like a Kafka Connect worker, this goes back to the committed
 * offset when a commit fails.
 */
public final class PubSubConnect {
  private static final int RECORDS_PER_COMMIT = 6;
  private static final int FAILURES_MAX = 16;

  private PubSubConnect() {}

  /** Takes a file with one record per line. */
  public static void main(String[] args) throws IOException {
    if (System.getenv("SINKPROOF_TLS") == null) {
      throw new IllegalStateException("run this under sinkproof serve --tls");
    }
    List<String> log = Files.readAllLines(Path.of(args[0]));
    CloudPubSubSinkTask task = new CloudPubSubSinkTask();
    task.start(Map.of("cps.project", "p", "cps.topic", "orders"));
    int committed = 0;
    for (int failures = 0; committed < log.size() && failures < FAILURES_MAX; ) {
      int end = Math.min(committed + RECORDS_PER_COMMIT, log.size());
      for (int at = committed; at < end; at++) {
        task.put(
            List.of(new SinkRecord("orders", 0, null, null, Schema.STRING_SCHEMA, log.get(at), at)));
      }
      try {
        task.preCommit(Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(end)));
        committed = end;
      } catch (RuntimeException e) {
        System.err.println("commit failed: " + e);
        failures++;
      }
    }
    task.stop();
    System.exit(committed == log.size() ? 0 : 1);
  }
}
