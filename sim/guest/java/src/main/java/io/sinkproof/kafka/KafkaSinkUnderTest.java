package io.sinkproof.kafka;

import io.sinkproof.Contract;
import io.sinkproof.Guarantee;
import io.sinkproof.Row;
import io.sinkproof.Service;
import io.sinkproof.Setup;
import io.sinkproof.SinkUnderTest;
import java.lang.reflect.Field;
import java.time.Duration;
import java.util.Arrays;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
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
 *
 * <p>Some runs have a second sink on another topic, unless the subclass replaces the contract, the
 * sink or the serializer. It gets another prefix for transactional ids if the first has one.
 */
public abstract class KafkaSinkUnderTest implements SinkUnderTest<String> {
  private static final String TOPIC = "orders";
  private static final String SECOND_TOPIC = "invoices";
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
    return hasSecond() ? contract.secondDestination(SECOND_TOPIC) : contract;
  }

  @Override
  public Sink<String> sink(Setup setup) {
    return builder(setup, TOPIC).build();
  }

  @Override
  public Sink<String> secondSink(Setup setup) throws Exception {
    if (!hasSecond()) {
      return null;
    }
    KafkaSinkBuilder<String> builder = builder(setup, SECOND_TOPIC);
    Object prefix = read(builder, "transactionalIdPrefix");
    if (!Objects.equals(prefix, read(KafkaSink.builder(), "transactionalIdPrefix"))
        || guarantee == DeliveryGuarantee.EXACTLY_ONCE) {
      builder.setTransactionalIdPrefix("second-" + prefix);
    }
    return builder.build();
  }

  @Override
  public String record(Row row) {
    return row.json();
  }

  private KafkaSinkBuilder<String> builder(Setup setup, String topic) {
    KafkaSinkBuilder<String> builder =
        KafkaSink.<String>builder()
            .setRecordSerializer(
                KafkaRecordSerializationSchema.<String>builder()
                    .setTopic(topic)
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
    return builder.setBootstrapServers(setup.endpoint());
  }

  private boolean hasSecond() {
    boolean isReplaced =
        Arrays.stream(getClass().getMethods())
            .filter(method -> Set.of("contract", "sink", "secondSink").contains(method.getName()))
            .anyMatch(method -> method.getDeclaringClass() != KafkaSinkUnderTest.class);
    return !isReplaced && read(configured(), "recordSerializer") == null;
  }

  private Duration configuredTimeout() {
    Object timeout = ((Properties) read(configured(), "kafkaProducerConfig")).get(TIMEOUT);
    return Duration.ofMillis(Long.parseLong(String.valueOf(timeout).strip()));
  }

  private KafkaSinkBuilder<String> configured() {
    KafkaSinkBuilder<String> builder = KafkaSink.builder();
    configure(builder);
    return builder;
  }

  /** A builder has no getters. */
  private static Object read(KafkaSinkBuilder<?> builder, String name) {
    try {
      Field field = KafkaSinkBuilder.class.getDeclaredField(name);
      field.setAccessible(true);
      return field.get(builder);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot read " + name + " from this KafkaSinkBuilder", e);
    }
  }
}
