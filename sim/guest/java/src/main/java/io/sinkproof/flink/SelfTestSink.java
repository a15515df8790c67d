package io.sinkproof.flink;

import io.sinkproof.Contract;
import io.sinkproof.Guarantee;
import io.sinkproof.Row;
import io.sinkproof.Service;
import io.sinkproof.Setup;
import io.sinkproof.SinkUnderTest;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.flink.api.connector.sink2.Committer;
import org.apache.flink.api.connector.sink2.CommitterInitContext;
import org.apache.flink.api.connector.sink2.CommittingSinkWriter;
import org.apache.flink.api.connector.sink2.Sink;
import org.apache.flink.api.connector.sink2.SinkWriter;
import org.apache.flink.api.connector.sink2.StatefulSinkWriter;
import org.apache.flink.api.connector.sink2.SupportsCommitter;
import org.apache.flink.api.connector.sink2.SupportsWriterState;
import org.apache.flink.api.connector.sink2.WriterInitContext;
import org.apache.flink.core.io.SimpleVersionedSerializer;

/** The sink of {@link SelfTest}. Each record becomes a committable, and nothing is stored. */
final class SelfTestSink
    implements SinkUnderTest<String>,
        Sink<String>,
        SupportsWriterState<String, String>,
        SupportsCommitter<String> {
  /** The states that were restored and the committables that were committed. */
  static final List<String> EFFECTS = new CopyOnWriteArrayList<>();

  private static final long serialVersionUID = 1;

  @Override
  public Contract contract() {
    return new Contract(Service.KAFKA, Guarantee.EXACTLY_ONCE, "self-test", "id");
  }

  @Override
  public Sink<String> sink(Setup setup) {
    return this;
  }

  @Override
  public String record(Row row) {
    return row.text("id");
  }

  @Override
  public SinkWriter<String> createWriter(WriterInitContext context) {
    return new Writer();
  }

  @Override
  public StatefulSinkWriter<String, String> restoreWriter(
      WriterInitContext context, Collection<String> states) {
    states.forEach(state -> EFFECTS.add("restore " + state));
    return new Writer();
  }

  @Override
  public Committer<String> createCommitter(CommitterInitContext context) {
    return new Committer<>() {
      @Override
      public void commit(Collection<CommitRequest<String>> requests) {
        requests.forEach(request -> EFFECTS.add("commit " + request.getCommittable()));
      }

      @Override
      public void close() {}
    };
  }

  @Override
  public SimpleVersionedSerializer<String> getWriterStateSerializer() {
    return new Text();
  }

  @Override
  public SimpleVersionedSerializer<String> getCommittableSerializer() {
    return new Text();
  }

  private static final class Writer
      implements StatefulSinkWriter<String, String>, CommittingSinkWriter<String, String> {
    private final List<String> records = new ArrayList<>();

    @Override
    public void write(String record, Context context) {
      records.add(record);
    }

    @Override
    public void flush(boolean isEndOfInput) {}

    @Override
    public Collection<String> prepareCommit() {
      List<String> committables = List.copyOf(records);
      records.clear();
      return committables;
    }

    @Override
    public List<String> snapshotState(long checkpoint) {
      return List.of("state " + checkpoint);
    }

    @Override
    public void close() {}
  }

  private static final class Text implements SimpleVersionedSerializer<String> {
    @Override
    public int getVersion() {
      return 1;
    }

    @Override
    public byte[] serialize(String text) {
      return text.getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public String deserialize(int version, byte[] bytes) {
      return new String(bytes, StandardCharsets.UTF_8);
    }
  }
}
