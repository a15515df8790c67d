package upstream;

import org.apache.flink.api.common.serialization.SimpleStringSchema;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.connector.kafka.sink.KafkaRecordSerializationSchema;
import org.apache.flink.connector.kafka.sink.KafkaSink;
import org.apache.flink.connector.kafka.sink.TransactionNamingStrategy;

/**
 * With the naming strategy POOLING, each writer of a KafkaSink leaves an AdminClient running. This
 * needs only Flink, {@link SteppedJob} and a broker, whose address it takes. It exits with status 0
 * if the threads of those clients outlive the job.
 */
public final class AdminClientLeak {
  private AdminClientLeak() {}

  /** Runs a job that fails twice. Returns how many threads of an AdminClient it leaves. */
  private static long run(String broker, TransactionNamingStrategy strategy) throws Exception {
    long before = adminThreads();
    try (SteppedJob job = new SteppedJob((rows, any) -> rows.sinkTo(sink(broker, strategy)))) {
      job.rows(5).checkpoint().fail().rows(5).checkpoint().fail().rows(5).finish();
    }
    return adminThreads() - before;
  }

  private static KafkaSink<String> sink(String broker, TransactionNamingStrategy strategy) {
    return KafkaSink.<String>builder()
        .setBootstrapServers(broker)
        .setRecordSerializer(
            KafkaRecordSerializationSchema.<String>builder()
                .setTopic("orders")
                .setValueSerializationSchema(new SimpleStringSchema())
                .build())
        .setDeliveryGuarantee(DeliveryGuarantee.EXACTLY_ONCE)
        .setTransactionalIdPrefix(strategy.name())
        .setTransactionNamingStrategy(strategy)
        .setProperty("transaction.timeout.ms", "60000")
        .build();
  }

  private static long adminThreads() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> thread.getName().startsWith("kafka-admin-client-thread"))
        .count();
  }

  /** Takes the broker's address. */
  public static void main(String[] args) throws Exception {
    long incrementing = run(args[0], TransactionNamingStrategy.INCREMENTING);
    long pooling = run(args[0], TransactionNamingStrategy.POOLING);
    System.out.printf(
        "threads of an AdminClient after the job: %d with INCREMENTING, %d with POOLING%n",
        incrementing, pooling);
    System.exit(incrementing == 0 && pooling > 0 ? 0 : 1);
  }
}
