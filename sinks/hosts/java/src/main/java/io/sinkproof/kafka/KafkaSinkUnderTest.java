package io.sinkproof.kafka;

import io.sinkproof.Contract;
import io.sinkproof.Guarantee;
import io.sinkproof.Row;
import io.sinkproof.Service;
import io.sinkproof.Setup;
import io.sinkproof.SinkUnderTest;
import java.time.Duration;
import org.apache.flink.api.common.serialization.SimpleStringSchema;
import org.apache.flink.api.connector.sink2.Sink;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.connector.kafka.sink.KafkaRecordSerializationSchema;
import org.apache.flink.connector.kafka.sink.KafkaSink;
import org.apache.flink.connector.kafka.sink.KafkaSinkBuilder;

/**
 * Runs Flink's {@link KafkaSink}, in the version that is on the class path. Each row becomes a
 * record whose key and value are its JSON text. To test a serializer of your own, implement {@link
 * SinkUnderTest} with {@link Service#KAFKA} instead.
 */
public abstract class KafkaSinkUnderTest implements SinkUnderTest<String> {
  private static final String TOPIC = "orders";

  private final DeliveryGuarantee guarantee;

  /** Takes the guarantee to build the sink with. {@code NONE} is judged as at least once. */
  protected KafkaSinkUnderTest(DeliveryGuarantee guarantee) {
    this.guarantee = guarantee;
  }

  /**
   * Applies your job's settings. The serializer and the guarantee are set already, and the
   * servers are set afterwards. A {@code linger.ms} or {@code batch.size} that you set here
   * replaces the one drawn for the run.
   */
  protected abstract void configure(KafkaSinkBuilder<String> builder);

  @Override
  public Contract contract() {
    boolean exact = guarantee == DeliveryGuarantee.EXACTLY_ONCE;
    return new Contract(
            Service.KAFKA, exact ? Guarantee.EXACTLY_ONCE : Guarantee.AT_LEAST_ONCE, TOPIC, "id")
        .duration("linger", Duration.ZERO, Duration.ZERO, Duration.ofSeconds(2))
        .bytes("batch_size", 16384, 1, 65536);
  }

  @Override
  public Sink<String> sink(Setup setup) {
    KafkaSinkBuilder<String> builder =
        KafkaSink.<String>builder()
            .setRecordSerializer(
                KafkaRecordSerializationSchema.<String>builder()
                    .setTopic(TOPIC)
                    .setKeySerializationSchema(new SimpleStringSchema())
                    .setValueSerializationSchema(new SimpleStringSchema())
                    .build())
            .setDeliveryGuarantee(guarantee)
            .setProperty("linger.ms", Long.toString(setup.duration("linger").toMillis()))
            .setProperty("batch.size", Long.toString(setup.bytes("batch_size")))
            // Some runs have rows of 2 MB.
            .setProperty("max.request.size", Integer.toString(16 << 20));
    configure(builder);
    return builder.setBootstrapServers(setup.endpoint()).build();
  }

  @Override
  public String record(Row row) {
    return row.json();
  }
}
