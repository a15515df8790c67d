package upstream;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.flink.api.common.serialization.SimpleStringSchema;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.connector.kafka.sink.KafkaRecordSerializationSchema;
import org.apache.flink.connector.kafka.sink.KafkaSink;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

/**
 * An at-least-once KafkaSink restores the pending transactions of an exactly-once one, and never
 * commits them. This needs only Flink, {@link SteppedJob} and a broker, whose address it takes. It
 * exits with status 0 if the rows are lost.
 */
public final class WeakenedGuarantee {
  private static final Duration PATIENCE = Duration.ofSeconds(45);

  private WeakenedGuarantee() {}

  /** Writes five rows, redeploys, and writes five more. Returns how many a consumer gets. */
  private static int run(String broker, DeliveryGuarantee later) throws Exception {
    String topic = later.name();
    var guarantee = new AtomicReference<>(DeliveryGuarantee.EXACTLY_ONCE);
    try (SteppedJob job =
        new SteppedJob((rows, any) -> rows.sinkTo(sink(broker, topic, guarantee.get())).uid("k"))) {
      job.checkpoint().rows(5);
      guarantee.set(later);
      job.redeploy().rows(5).checkpoint().finish();
    }
    return count(broker, new TopicPartition(topic, 0));
  }

  private static KafkaSink<String> sink(String broker, String topic, DeliveryGuarantee guarantee) {
    return KafkaSink.<String>builder()
        .setBootstrapServers(broker)
        .setRecordSerializer(
            KafkaRecordSerializationSchema.<String>builder()
                .setTopic(topic)
                .setValueSerializationSchema(new SimpleStringSchema())
                .build())
        .setDeliveryGuarantee(guarantee)
        .setTransactionalIdPrefix(topic)
        .setProperty("transaction.timeout.ms", "20000")
        .build();
  }

  /** Waits for longer than an open transaction can hold the consumer up. */
  private static int count(String broker, TopicPartition partition) {
    Map<String, Object> settings =
        Map.of("bootstrap.servers", broker, "isolation.level", "read_committed");
    try (var consumer =
        new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
      consumer.assign(List.of(partition));
      consumer.seek(partition, 0);
      int count = 0;
      for (long end = System.nanoTime() + PATIENCE.toNanos();
          count < 10 && System.nanoTime() < end; ) {
        count += consumer.poll(Duration.ofSeconds(1)).count();
      }
      return count;
    }
  }

  /** Takes the broker's address. */
  public static void main(String[] args) throws Exception {
    int same = run(args[0], DeliveryGuarantee.EXACTLY_ONCE);
    int weakened = run(args[0], DeliveryGuarantee.AT_LEAST_ONCE);
    System.out.printf(
        "of 10 rows, a consumer gets %d with exactly-once, and %d after the change%n",
        same, weakened);
    System.exit(same == 10 && weakened == 5 ? 0 : 1);
  }
}
