package example;

import io.sinkproof.Contract;
import io.sinkproof.Guarantee;
import io.sinkproof.Row;
import io.sinkproof.Service;
import io.sinkproof.Setup;
import io.sinkproof.SinkUnderTest;
import java.util.HashMap;
import java.util.Map;
import org.apache.flink.api.connector.sink2.Sink;
import org.apache.flink.api.connector.sink2.SinkWriter;
import org.apache.flink.connector.base.DeliveryGuarantee;
import org.apache.flink.connector.opensearch.sink.FlushBackoffType;
import org.apache.flink.connector.opensearch.sink.Opensearch2SinkBuilder;
import org.apache.flink.connector.opensearch.sink.RequestIndexer;
import org.apache.http.HttpHost;
import org.opensearch.action.index.IndexRequest;

/** Opensearch2Sink with the key as the document's id, so that a replay changes nothing. */
public final class OpenSearchOrders implements SinkUnderTest<Map<String, Object>> {
  @Override
  public Contract contract() {
    return new Contract(Service.OPENSEARCH, Guarantee.EFFECTIVELY_ONCE, "orders", "id")
        .count("batch_size", 100, 1, 1000);
  }

  @Override
  public Sink<Map<String, Object>> sink(Setup setup) {
    return new Opensearch2SinkBuilder<Map<String, Object>>()
        .setHosts(new HttpHost(setup.host(), setup.port()))
        .setEmitter(OpenSearchOrders::emit)
        .setDeliveryGuarantee(DeliveryGuarantee.AT_LEAST_ONCE)
        .setBulkFlushMaxActions((int) setup.count("batch_size"))
        .setBulkFlushBackoffStrategy(FlushBackoffType.EXPONENTIAL, 3, 100)
        .build();
  }

  @Override
  public Map<String, Object> record(Row row) {
    return new HashMap<>(row.fields());
  }

  private static void emit(
      Map<String, Object> order, SinkWriter.Context context, RequestIndexer indexer) {
    indexer.add(new IndexRequest("orders").id(order.get("id").toString()).source(order));
  }
}
