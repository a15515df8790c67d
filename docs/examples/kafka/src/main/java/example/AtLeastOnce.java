package example;

import io.sinkproof.kafka.KafkaSinkUnderTest;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.connector.kafka.sink.KafkaSinkBuilder;

/** KafkaSink without transactions. */
public final class AtLeastOnce extends KafkaSinkUnderTest {
  public AtLeastOnce() {
    super(DeliveryGuarantee.AT_LEAST_ONCE);
  }

  @Override
  protected void configure(KafkaSinkBuilder<String> builder) {
    builder.setProperty("acks", "all");
  }
}
