package example;

import io.sinkproof.kafka.KafkaSinkUnderTest;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.connector.kafka.sink.KafkaSinkBuilder;
import org.apache.flink.connector.kafka.sink.TransactionNamingStrategy;

/** KafkaSink with transactional ids that it reuses. Needs connector 4.0 or later. */
public final class Pooling extends KafkaSinkUnderTest {
  public Pooling() {
    super(DeliveryGuarantee.EXACTLY_ONCE);
  }

  @Override
  protected void configure(KafkaSinkBuilder<String> builder) {
    builder
        .setTransactionalIdPrefix("orders")
        .setTransactionNamingStrategy(TransactionNamingStrategy.POOLING);
  }
}
