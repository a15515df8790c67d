package io.sinkproof.flink;

import io.sinkproof.conformance.Text;
import java.io.IOException;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.flink.api.connector.sink2.Committer;
import org.apache.flink.api.connector.sink2.CommitterInitContext;
import org.apache.flink.api.connector.sink2.CommittingSinkWriter;
import org.apache.flink.api.connector.sink2.Sink;
import org.apache.flink.api.connector.sink2.SupportsCommitter;
import org.apache.flink.api.connector.sink2.WriterInitContext;
import org.apache.flink.core.io.SimpleVersionedSerializer;

/** Runs a script in each write and logs to EVENTS. A committable says how to answer its commit. */
class ScriptedSink implements Sink<String>, SupportsCommitter<String> {
  static final List<String> EVENTS = new CopyOnWriteArrayList<>();
  private static final long serialVersionUID = 1;

  private final Script script;

  interface Script extends Serializable {
    void run(WriterInitContext init) throws IOException, InterruptedException;
  }

  ScriptedSink(Script script) {
    this.script = script;
    EVENTS.clear();
  }

  ScriptedSink() {
    this(init -> {});
  }

  @Override
  public CommittingSinkWriter<String, String> createWriter(WriterInitContext init) {
    List<String> records = new ArrayList<>();
    return new CommittingSinkWriter<>() {
      @Override
      public void write(String record, Context context) throws IOException, InterruptedException {
        records.add(record);
        script.run(init);
      }

      @Override
      public void flush(boolean endOfInput) {
        EVENTS.add("flush");
      }

      @Override
      public Collection<String> prepareCommit() {
        List<String> prepared = List.copyOf(records);
        records.removeIf(record -> !record.equals("unclosable"));
        return prepared;
      }

      @Override
      public void close() throws IOException {
        EVENTS.add(Thread.currentThread().isInterrupted() ? "close, interrupted" : "close");
        if (records.contains("unclosable")) {
          throw new IOException("cannot\nclose");
        }
      }
    };
  }

  @Override
  public Committer<String> createCommitter(CommitterInitContext init) {
    return new Committer<>() {
      @Override
      public void commit(Collection<CommitRequest<String>> requests) {
        EVENTS.add("commit");
        for (CommitRequest<String> request : requests) {
          EVENTS.add(request.getCommittable() + " " + request.getNumberOfRetries());
          switch (request.getCommittable()) {
            case "already" -> request.signalAlreadyCommitted();
            case "update" -> request.updateAndRetryLater("updated");
            case "known" -> request.signalFailedWithKnownReason(new IOException());
            case "unknown" -> request.signalFailedWithUnknownReason(new IOException("why"));
            default -> EVENTS.add("done");
          }
        }
      }

      @Override
      public void close() {}
    };
  }

  @Override
  public SimpleVersionedSerializer<String> getCommittableSerializer() {
    return new Text();
  }
}
