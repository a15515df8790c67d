package io.sinkproof.kafka;

import io.sinkproof.Contract;
import io.sinkproof.Guarantee;
import io.sinkproof.Row;
import io.sinkproof.Service;
import io.sinkproof.Setup;
import io.sinkproof.SinkUnderTest;
import java.lang.reflect.Field;
import java.time.Duration;
import java.util.Properties;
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
  private static final String TIMEOUT = "transaction.timeout.ms";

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
    Guarantee declared = exact ? Guarantee.EXACTLY_ONCE : Guarantee.AT_LEAST_ONCE;
    Contract contract =
        new Contract(Service.KAFKA, declared, TOPIC, "id")
            .duration("linger", Duration.ZERO, Duration.ZERO, Duration.ofSeconds(2))
            .bytes("batch_size", 16384, 1, 65536);
    if (exact) {
      Duration longest = Duration.ofMillis(Integer.MAX_VALUE);
      contract.duration("transaction_timeout", configuredTimeout(), Duration.ofMillis(1), longest);
    }
    return contract;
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
            .setProperty("max.request.size", Integer.toString(16 << 20))
            // Reporting metrics would take a quarter of a run's time.
            .setProperty("enable.metrics.push", "false")
            .setProperty("metric.reporters", "")
            .setProperty("auto.include.jmx.reporter", "false");
    configure(builder);
    if (guarantee == DeliveryGuarantee.EXACTLY_ONCE) {
      builder.setProperty(TIMEOUT, Long.toString(setup.duration("transaction_timeout").toMillis()));
    }
    return builder.setBootstrapServers(setup.endpoint()).build();
  }

  @Override
  public String record(Row row) {
    return row.json();
  }

  /** Returns the timeout that {@link #configure} leaves in a builder, which has no getter. */
  private Duration configuredTimeout() {
    KafkaSinkBuilder<String> builder = KafkaSink.builder();
    configure(builder);
    try {
      Field field = KafkaSinkBuilder.class.getDeclaredField("kafkaProducerConfig");
      field.setAccessible(true);
      Object timeout = ((Properties) field.get(builder)).get(TIMEOUT);
      return Duration.ofMillis(Long.parseLong(String.valueOf(timeout).strip()));
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot read " + TIMEOUT + " from this KafkaSinkBuilder", e);
    }
  }
}
