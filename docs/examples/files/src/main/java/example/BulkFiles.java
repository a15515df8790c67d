package example;

import io.sinkproof.Contract;
import io.sinkproof.Guarantee;
import io.sinkproof.Row;
import io.sinkproof.Service;
import io.sinkproof.Setup;
import io.sinkproof.SinkUnderTest;
import io.sinkproof.files.ModelFileSystem;
import org.apache.flink.api.common.serialization.BulkWriter;
import org.apache.flink.api.connector.sink2.Sink;
import org.apache.flink.connector.file.sink.FileSink;
import org.apache.flink.core.fs.Path;
import org.apache.flink.formats.avro.AvroWriters;
import org.apache.flink.formats.parquet.avro.AvroParquetWriters;

/** FileSink with Flink's writers for Avro and Parquet. sinkproof reads both formats by itself. */
public abstract class BulkFiles implements SinkUnderTest<BulkFiles.Order> {
  /** Avro derives the schema from these fields. */
  public static final class Order {
    public String id;
    public String item;
    public long quantity;
    public double price;
  }

  abstract BulkWriter.Factory<Order> format();

  @Override
  public Contract contract() {
    return new Contract(Service.FILES, Guarantee.EXACTLY_ONCE, "orders", "id")
        .rows("{\"id\": \"order-1\", \"item\": \"tea\", \"quantity\": 8, \"price\": 2.35}")
        .padding("item");
  }

  @Override
  public Sink<Order> sink(Setup setup) {
    Path directory = new Path(ModelFileSystem.mount(setup, false), "orders");
    return FileSink.forBulkFormat(directory, format()).build();
  }

  @Override
  public Order record(Row row) {
    Order order = new Order();
    order.id = row.text("id");
    order.item = row.text("item");
    order.quantity = row.integer("quantity");
    order.price = row.number("price").doubleValue();
    return order;
  }

  /** Avro's container files. */
  public static final class Avro extends BulkFiles {
    @Override
    BulkWriter.Factory<Order> format() {
      return AvroWriters.forReflectRecord(Order.class);
    }
  }

  /** Parquet. */
  public static final class Parquet extends BulkFiles {
    @Override
    BulkWriter.Factory<Order> format() {
      return AvroParquetWriters.forReflectRecord(Order.class);
    }
  }
}
