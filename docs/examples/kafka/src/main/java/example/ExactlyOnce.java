package example;

import io.sinkproof.kafka.KafkaSinkUnderTest;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.connector.kafka.sink.KafkaSinkBuilder;

/** KafkaSink with a new transactional id for each checkpoint, which is its default. */
public final class ExactlyOnce extends KafkaSinkUnderTest {
  public ExactlyOnce() {
    super(DeliveryGuarantee.EXACTLY_ONCE);
  }

  @Override
  protected void configure(KafkaSinkBuilder<String> builder) {
    builder.setTransactionalIdPrefix("orders").setProperty("transaction.timeout.ms", "600000");
  }
}
