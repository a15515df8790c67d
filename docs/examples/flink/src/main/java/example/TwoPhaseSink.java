package example;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.apache.flink.api.connector.sink2.Committer;
import org.apache.flink.api.connector.sink2.CommitterInitContext;
import org.apache.flink.api.connector.sink2.CommittingSinkWriter;
import org.apache.flink.api.connector.sink2.Sink;
import org.apache.flink.api.connector.sink2.SupportsCommitter;
import org.apache.flink.api.connector.sink2.WriterInitContext;
import org.apache.flink.core.io.SimpleVersionedSerializer;

/** Exactly once: stages at the barrier, and commits when the checkpoint is complete. */
record TwoPhaseSink(Target.Factory<Target.TwoPhase> factory)
    implements Sink<String>, SupportsCommitter<String> {
  @Override
  public CommittingSinkWriter<String, String> createWriter(WriterInitContext init)
      throws IOException {
    Target.TwoPhase target = factory.open();
    List<String> orders = new ArrayList<>();
    return new CommittingSinkWriter<>() {
      @Override
      public void write(String order, Context context) {
        orders.add(order);
      }

      @Override
      public void flush(boolean endOfInput) {}

      @Override
      public Collection<String> prepareCommit() throws IOException {
        List<String> committables = orders.isEmpty() ? List.of() : target.stage(orders);
        orders.clear();
        return committables;
      }

      @Override
      public void close() throws Exception {
        target.close();
      }
    };
  }

  @Override
  public Committer<String> createCommitter(CommitterInitContext init) throws IOException {
    Target.TwoPhase target = factory.open();
    return new Committer<>() {
      @Override
      public void commit(Collection<CommitRequest<String>> requests) {
        requests.forEach(request -> target.commit(request.getCommittable()));
      }

      @Override
      public void close() throws Exception {
        target.close();
      }
    };
  }

  @Override
  public SimpleVersionedSerializer<String> getCommittableSerializer() {
    return new TextSerializer();
  }
}
