package example;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sinkproof.Contract;
import io.sinkproof.Guarantee;
import io.sinkproof.Row;
import io.sinkproof.Service;
import io.sinkproof.Setup;
import io.sinkproof.SinkUnderTest;
import java.util.Map;
import org.apache.flink.api.connector.sink2.Sink;
import org.apache.flink.api.java.tuple.Tuple4;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.connector.kafka.sink.KafkaRecordSerializationSchema;
import org.apache.flink.connector.kafka.sink.KafkaSink;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * One topic per region, in order per customer, with a dead-letter topic for negative quantities. A
 * record is a region, a customer, a quantity and the row.
 */
public final class Routed implements SinkUnderTest<Tuple4<String, String, Long, String>> {
  private static final String DEAD_LETTERS = "dead-letters";

  @Override
  public Contract contract() {
    String order = "{\"id\": \"order\", \"region\": \"eu\", \"customer\": \"c\", \"quantity\": %d}";
    return new Contract(Service.KAFKA, Guarantee.EXACTLY_ONCE, "orders-eu", "id")
        .rows(order.formatted(1))
        .orderBy("customer")
        .routeBy("region", Map.of("eu", "orders-eu", "us", "orders-us"))
        .badRows(order.formatted(-1))
        .deadLetters(DEAD_LETTERS)
        .failsOnRejectedRows();
  }

  @Override
  public Sink<Tuple4<String, String, Long, String>> sink(Setup setup) {
    return KafkaSink.<Tuple4<String, String, Long, String>>builder()
        .setBootstrapServers(setup.endpoint())
        .setDeliveryGuarantee(DeliveryGuarantee.EXACTLY_ONCE)
        .setTransactionalIdPrefix("orders")
        .setRecordSerializer(new Serializer())
        .build();
  }

  @Override
  public Tuple4<String, String, Long, String> record(Row row) {
    return Tuple4.of(row.text("region"), row.text("customer"), row.integer("quantity"), row.json());
  }

  private static final class Serializer
      implements KafkaRecordSerializationSchema<Tuple4<String, String, Long, String>> {
    private static final long serialVersionUID = 1;

    @Override
    public ProducerRecord<byte[], byte[]> serialize(
        Tuple4<String, String, Long, String> order, KafkaSinkContext context, Long timestamp) {
      String topic = order.f2 < 0 ? DEAD_LETTERS : "orders-" + order.f0;
      return new ProducerRecord<>(topic, order.f1.getBytes(UTF_8), order.f3.getBytes(UTF_8));
    }
  }
}
