package example;

import io.sinkproof.kafka.KafkaSinkUnderTest;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.connector.kafka.sink.KafkaSinkBuilder;

/** {@link ExactlyOnce} after a change of its prefix, for {@code --upgrade-from}. */
public final class OtherPrefix extends KafkaSinkUnderTest {
  public OtherPrefix() {
    super(DeliveryGuarantee.EXACTLY_ONCE);
  }

  @Override
  protected void configure(KafkaSinkBuilder<String> builder) {
    builder.setTransactionalIdPrefix("shop").setProperty("transaction.timeout.ms", "600000");
  }
}
