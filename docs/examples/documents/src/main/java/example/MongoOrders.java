package example;

import com.mongodb.client.model.ReplaceOneModel;
import com.mongodb.client.model.ReplaceOptions;
import com.mongodb.client.model.WriteModel;
import io.sinkproof.Contract;
import io.sinkproof.Guarantee;
import io.sinkproof.Row;
import io.sinkproof.Service;
import io.sinkproof.Setup;
import io.sinkproof.SinkUnderTest;
import org.apache.flink.api.connector.sink2.Sink;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.connector.mongodb.sink.MongoSink;
import org.apache.flink.connector.mongodb.sink.writer.context.MongoSinkContext;
import org.bson.BsonDocument;

/** MongoSink with upserts by key, so that a replay changes nothing. */
public final class MongoOrders implements SinkUnderTest<String> {
  @Override
  public Contract contract() {
    return new Contract(Service.MONGODB, Guarantee.EFFECTIVELY_ONCE, "shop.orders", "id")
        .count("batch_size", 100, 1, 1000);
  }

  @Override
  public Sink<String> sink(Setup setup) {
    return MongoSink.<String>builder()
        .setUri("mongodb://" + setup.endpoint())
        .setDatabase("shop")
        .setCollection("orders")
        .setBatchSize((int) setup.count("batch_size"))
        .setDeliveryGuarantee(DeliveryGuarantee.AT_LEAST_ONCE)
        .setSerializationSchema(MongoOrders::upsert)
        .build();
  }

  @Override
  public String record(Row row) {
    return row.json();
  }

  private static WriteModel<BsonDocument> upsert(String json, MongoSinkContext context) {
    BsonDocument order = BsonDocument.parse(json);
    BsonDocument key = new BsonDocument("_id", order.get("id"));
    return new ReplaceOneModel<>(key, order, new ReplaceOptions().upsert(true));
  }
}
