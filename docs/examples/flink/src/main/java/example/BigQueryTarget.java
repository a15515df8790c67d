package example;

import com.google.api.gax.rpc.AlreadyExistsException;
import com.google.api.gax.rpc.ApiExceptions;
import com.google.cloud.NoCredentials;
import com.google.cloud.bigquery.BigQuery;
import com.google.cloud.bigquery.BigQueryOptions;
import com.google.cloud.bigquery.DatasetInfo;
import com.google.cloud.bigquery.Field;
import com.google.cloud.bigquery.Schema;
import com.google.cloud.bigquery.StandardSQLTypeName;
import com.google.cloud.bigquery.StandardTableDefinition;
import com.google.cloud.bigquery.TableId;
import com.google.cloud.bigquery.TableInfo;
import com.google.cloud.bigquery.storage.v1.BigQueryWriteClient;
import com.google.cloud.bigquery.storage.v1.BigQueryWriteSettings;
import com.google.cloud.bigquery.storage.v1.FlushRowsRequest;
import com.google.cloud.bigquery.storage.v1.ProtoRows;
import com.google.cloud.bigquery.storage.v1.ProtoSchema;
import com.google.cloud.bigquery.storage.v1.StreamWriter;
import com.google.cloud.bigquery.storage.v1.WriteStream;
import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.Int64Value;
import com.google.protobuf.StringValue;
import java.io.IOException;
import java.util.List;

/** A row per order: on the default stream, or on a BUFFERED stream that the commit flushes. */
final class BigQueryTarget implements Target.TwoPhase {
  static final String TABLE = "projects/p/datasets/shop/tables/orders";
  private static final DescriptorProto ROW =
      DescriptorProto.newBuilder()
          .setName("Order")
          .addField(
              FieldDescriptorProto.newBuilder()
                  .setName("id")
                  .setNumber(1)
                  .setType(FieldDescriptorProto.Type.TYPE_STRING))
          .build();
  private final Endpoint endpoint;
  private final BigQueryWriteClient client;

  BigQueryTarget(Endpoint endpoint) throws IOException {
    this.endpoint = endpoint;
    client = BigQueryWriteClient.create(endpoint.configure(BigQueryWriteSettings.newBuilder()));
  }

  @Override
  public void createDestination() {
    BigQuery rest =
        BigQueryOptions.newBuilder()
            .setProjectId("p")
            .setHost("http://" + endpoint.address())
            .setCredentials(NoCredentials.getInstance())
            .build()
            .getService();
    Schema schema = Schema.of(Field.of("id", StandardSQLTypeName.STRING));
    rest.create(DatasetInfo.of("shop"));
    rest.create(TableInfo.of(TableId.of("shop", "orders"), StandardTableDefinition.of(schema)));
  }

  private void append(String stream, List<String> orders, long offset) throws IOException {
    ProtoRows.Builder rows = ProtoRows.newBuilder();
    // StringValue has the same wire format as ROW.
    orders.forEach(order -> rows.addSerializedRows(StringValue.of(order).toByteString()));
    ProtoSchema schema = ProtoSchema.newBuilder().setProtoDescriptor(ROW).build();
    try (var writer = StreamWriter.newBuilder(stream, client).setWriterSchema(schema).build()) {
      ApiExceptions.callAndTranslateApiException(writer.append(rows.build(), offset));
    }
  }

  @Override
  public void write(List<String> orders) throws IOException {
    append(TABLE + "/streams/_default", orders, -1);
  }

  /** A stream per checkpoint needs no writer state. A production sink would reuse its stream. */
  @Override
  public List<String> stage(List<String> orders) throws IOException {
    WriteStream buffered = WriteStream.newBuilder().setType(WriteStream.Type.BUFFERED).build();
    String stream = client.createWriteStream(TABLE, buffered).getName();
    append(stream, orders, 0);
    return List.of(stream + " " + (orders.size() - 1));
  }

  @Override
  public void commit(String committable) {
    String[] streamAndOffset = committable.split(" ");
    try {
      client.flushRows(
          FlushRowsRequest.newBuilder()
              .setWriteStream(streamAndOffset[0])
              .setOffset(Int64Value.of(Long.parseLong(streamAndOffset[1])))
              .build());
    } catch (AlreadyExistsException e) {
      // An earlier attempt flushed it.
    }
  }

  @Override
  public void close() {
    client.close();
  }
}
