package example;

import com.google.protobuf.ListValue;
import com.google.protobuf.util.Values;
import com.google.spanner.v1.CommitRequest;
import com.google.spanner.v1.CreateSessionRequest;
import com.google.spanner.v1.Mutation;
import com.google.spanner.v1.SpannerGrpc;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.StatusRuntimeException;
import io.sinkproof.Changelog;
import io.sinkproof.Contract;
import io.sinkproof.Guarantee;
import io.sinkproof.Row;
import io.sinkproof.Service;
import io.sinkproof.Setup;
import io.sinkproof.SinkUnderTest;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.flink.api.connector.sink2.Sink;
import org.apache.flink.api.connector.sink2.SinkWriter;
import org.apache.flink.types.RowKind;

/** A changelog to Spanner. The changes of a key are merged, and only the last one is sent. */
public final class SpannerUpserts implements SinkUnderTest<SpannerUpserts.Change> {
  private static final String DATABASE = "projects/p/instances/i/databases/shop";
  private static final int ATTEMPTS = 10;

  /** The new stock of an item, or the end of that item. */
  public record Change(String id, long quantity, long version, boolean deletes) {}

  @Override
  public Contract contract() {
    return new Contract(Service.SPANNER, Guarantee.EFFECTIVELY_ONCE, DATABASE + "/tables/stock", "id")
        .rows("{\"id\": \"item\", \"quantity\": 3, \"version\": 1}")
        .changelog(Changelog.UPSERTS, "version")
        .count("batch_size", 100, 1, 1000);
  }

  @Override
  public Sink<Change> sink(Setup setup) {
    String endpoint = setup.endpoint();
    int batchSize = setup.count("batch_size");
    return context -> new Writer(endpoint, batchSize);
  }

  @Override
  public Change record(Row row) {
    boolean deletes = row.kind() == RowKind.DELETE;
    return new Change(row.text("id"), row.integer("quantity"), row.integer("version"), deletes);
  }

  private static Mutation mutationOf(Change change) {
    Mutation.Builder mutation = Mutation.newBuilder();
    ListValue.Builder values = ListValue.newBuilder().addValues(Values.of(change.id()));
    if (change.deletes()) {
      mutation.getDeleteBuilder().setTable("stock").getKeySetBuilder().addKeys(values);
    } else {
      values.addValues(Values.of(Long.toString(change.quantity())));
      values.addValues(Values.of(Long.toString(change.version())));
      mutation
          .getInsertOrUpdateBuilder()
          .setTable("stock")
          .addAllColumns(List.of("id", "quantity", "version"))
          .addValues(values);
    }
    return mutation.build();
  }

  private static final class Writer implements SinkWriter<Change> {
    private final ManagedChannel channel;
    private final int batchSize;
    private final Map<String, Mutation> changes = new LinkedHashMap<>();
    private String session;

    Writer(String endpoint, int batchSize) {
      channel = ManagedChannelBuilder.forTarget(endpoint).usePlaintext().build();
      this.batchSize = batchSize;
    }

    @Override
    public void write(Change change, Context context) throws InterruptedException {
      changes.put(change.id(), mutationOf(change));
      if (changes.size() >= batchSize) {
        flush(false);
      }
    }

    @Override
    public void flush(boolean endOfInput) throws InterruptedException {
      for (int attempt = 1; !changes.isEmpty(); attempt++) {
        try {
          commit();
          changes.clear();
        } catch (StatusRuntimeException e) {
          if (attempt == ATTEMPTS) {
            throw e;
          }
          Thread.sleep(50L << attempt);
        }
      }
    }

    private void commit() {
      var stub = SpannerGrpc.newBlockingStub(channel).withDeadlineAfter(20, TimeUnit.SECONDS);
      if (session == null) {
        var request = CreateSessionRequest.newBuilder().setDatabase(DATABASE);
        request.getSessionBuilder().setMultiplexed(true);
        session = stub.createSession(request.build()).getName();
      }
      var request = CommitRequest.newBuilder().setSession(session).addAllMutations(changes.values());
      request.getSingleUseTransactionBuilder().getReadWriteBuilder();
      stub.commit(request.build());
    }

    @Override
    public void close() {
      channel.shutdownNow();
    }
  }
}
