package example;

import com.google.api.core.ApiFuture;
import com.google.api.gax.rpc.AlreadyExistsException;
import com.google.api.gax.rpc.ApiException;
import com.google.cloud.bigquery.storage.v1.BigQueryWriteClient;
import com.google.cloud.bigquery.storage.v1.BigQueryWriteSettings;
import com.google.cloud.bigquery.storage.v1.Exceptions.OffsetAlreadyExists;
import com.google.cloud.bigquery.storage.v1.FlushRowsRequest;
import com.google.cloud.bigquery.storage.v1.ProtoRows;
import com.google.cloud.bigquery.storage.v1.ProtoSchema;
import com.google.cloud.bigquery.storage.v1.StreamWriter;
import com.google.cloud.bigquery.storage.v1.WriteStream;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.Int64Value;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ExecutionException;
import org.apache.flink.api.connector.sink2.Committer;
import org.apache.flink.api.connector.sink2.CommitterInitContext;
import org.apache.flink.api.connector.sink2.CommittingSinkWriter;
import org.apache.flink.api.connector.sink2.Sink;
import org.apache.flink.api.connector.sink2.SupportsCommitter;
import org.apache.flink.api.connector.sink2.WriterInitContext;
import org.apache.flink.core.io.SimpleVersionedSerializer;

/**
 * Exactly once on BigQuery: appends to a BUFFERED stream between checkpoints, and commits by flushing
 * up to an offset. Each attempt has a stream of its own, which a replaced writer cannot disturb.
 */
record BufferedStreamSink(Endpoint endpoint, int batchSize)
    implements Sink<BufferedStreamSink.Order>, SupportsCommitter<String> {
  private static final int MAX_BATCH_BYTES = 1_000_000;
  private static final ProtoSchema SCHEMA =
      ProtoSchema.newBuilder()
          .setProtoDescriptor(
              DescriptorProto.newBuilder()
                  .setName("Order")
                  .addField(textField("id", 1))
                  .addField(textField("payload", 2)))
          .build();

  record Order(String id, String payload) {
    ByteString toProto() throws IOException {
      ByteString.Output bytes = ByteString.newOutput();
      CodedOutputStream fields = CodedOutputStream.newInstance(bytes);
      fields.writeString(1, id);
      fields.writeString(2, payload);
      fields.flush();
      return bytes.toByteString();
    }
  }

  private static FieldDescriptorProto.Builder textField(String name, int number) {
    return FieldDescriptorProto.newBuilder()
        .setName(name)
        .setNumber(number)
        .setType(FieldDescriptorProto.Type.TYPE_STRING);
  }

  @Override
  public CommittingSinkWriter<Order, String> createWriter(WriterInitContext init)
      throws IOException {
    return new Writer(connect());
  }

  @Override
  public Committer<String> createCommitter(CommitterInitContext init) throws IOException {
    return new Flusher(connect());
  }

  @Override
  public SimpleVersionedSerializer<String> getCommittableSerializer() {
    return new TextSerializer();
  }

  private BigQueryWriteClient connect() throws IOException {
    return BigQueryWriteClient.create(endpoint.configure(BigQueryWriteSettings.newBuilder()));
  }

  private final class Writer implements CommittingSinkWriter<Order, String> {
    private final BigQueryWriteClient client;
    private final ProtoRows.Builder batch = ProtoRows.newBuilder();
    private final Queue<ApiFuture<?>> appends = new ArrayDeque<>();
    private StreamWriter stream;
    private int batchBytes;
    private long offset;
    private long preparedOffset;

    Writer(BigQueryWriteClient client) {
      this.client = client;
    }

    @Override
    public void write(Order order, Context context) throws IOException {
      ByteString row = order.toProto();
      batch.addSerializedRows(row);
      batchBytes += row.size();
      if (batch.getSerializedRowsCount() >= batchSize || batchBytes >= MAX_BATCH_BYTES) {
        append();
      }
    }

    private void append() throws IOException {
      if (stream == null) {
        WriteStream buffered = WriteStream.newBuilder().setType(WriteStream.Type.BUFFERED).build();
        String name = client.createWriteStream(BigQueryTarget.TABLE, buffered).getName();
        stream = StreamWriter.newBuilder(name, client).setWriterSchema(SCHEMA).build();
      }
      appends.add(stream.append(batch.build(), offset));
      offset += batch.getSerializedRowsCount();
      batch.clear();
      batchBytes = 0;
    }

    @Override
    public void flush(boolean endOfInput) throws IOException, InterruptedException {
      if (batch.getSerializedRowsCount() > 0) {
        append();
      }
      while (!appends.isEmpty()) {
        try {
          appends.remove().get();
        } catch (ExecutionException e) {
          // The client resends after a broken connection, and nobody else writes to this stream.
          if (!(e.getCause() instanceof OffsetAlreadyExists)) {
            throw new IOException("append failed", e.getCause());
          }
        }
      }
    }

    @Override
    public Collection<String> prepareCommit() {
      if (offset == preparedOffset) {
        return List.of();
      }
      preparedOffset = offset;
      return List.of(stream.getStreamName() + " " + (offset - 1));
    }

    @Override
    public void close() {
      if (stream != null) {
        stream.close();
      }
      client.close();
    }
  }

  private record Flusher(BigQueryWriteClient client) implements Committer<String> {
    @Override
    public void commit(Collection<CommitRequest<String>> requests) {
      for (CommitRequest<String> request : requests) {
        String[] streamAndOffset = request.getCommittable().split(" ");
        try {
          client.flushRows(
              FlushRowsRequest.newBuilder()
                  .setWriteStream(streamAndOffset[0])
                  .setOffset(Int64Value.of(Long.parseLong(streamAndOffset[1])))
                  .build());
        } catch (AlreadyExistsException e) {
          request.signalAlreadyCommitted();
        } catch (ApiException e) {
          request.retryLater();
        }
      }
    }

    @Override
    public void close() {
      client.close();
    }
  }
}
