package io.sinkproof.conformance;

import java.io.IOException;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import org.apache.flink.api.common.eventtime.Watermark;
import org.apache.flink.api.connector.sink2.Committer;
import org.apache.flink.api.connector.sink2.CommitterInitContext;
import org.apache.flink.api.connector.sink2.CommittingSinkWriter;
import org.apache.flink.api.connector.sink2.InitContext;
import org.apache.flink.api.connector.sink2.Sink;
import org.apache.flink.api.connector.sink2.StatefulSinkWriter;
import org.apache.flink.api.connector.sink2.SupportsCommitter;
import org.apache.flink.api.connector.sink2.SupportsWriterState;
import org.apache.flink.api.connector.sink2.WriterInitContext;
import org.apache.flink.core.io.SimpleVersionedSerializer;

/**
 * Logs every call with its arguments. Each record becomes a committable, some commits are retried,
 * and the number of writer states varies, so that a log shows how both are redistributed.
 */
record RecordingSink(RecordingSink.Outside outside)
    implements Sink<String>, SupportsWriterState<String, String>, SupportsCommitter<String> {

  interface Outside extends Serializable {
    /** Returns the log of a new writer or committer. */
    Consumer<String> newLog(String role, InitContext init);

    void deliver(String record) throws IOException;
  }

  @Override
  public StatefulSinkWriter<String, String> createWriter(WriterInitContext init) {
    return new Writer(init, "createWriter");
  }

  @Override
  public StatefulSinkWriter<String, String> restoreWriter(
      WriterInitContext init, Collection<String> states) {
    return new Writer(init, "restoreWriter " + states);
  }

  @Override
  public Committer<String> createCommitter(CommitterInitContext init) {
    Consumer<String> log = outside.newLog("committer", init);
    log.accept("createCommitter " + describe(init));
    return new Committer<>() {
      @Override
      public void commit(Collection<CommitRequest<String>> requests) throws IOException {
        List<String> items = new ArrayList<>();
        requests.forEach(r -> items.add(" " + r.getCommittable() + " " + r.getNumberOfRetries()));
        log.accept("commit" + String.join("", items));
        for (CommitRequest<String> request : requests) {
          String committable = request.getCommittable();
          if (request.getNumberOfRetries() < Math.floorMod(committable.hashCode(), 8) - 5) {
            request.retryLater();
          } else {
            outside.deliver(committable);
          }
        }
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

  private static String describe(InitContext init) {
    return "%d/%d from %s"
        .formatted(
            init.getTaskInfo().getIndexOfThisSubtask(),
            init.getTaskInfo().getNumberOfParallelSubtasks(),
            init.getRestoredCheckpointId());
  }

  private final class Writer
      implements StatefulSinkWriter<String, String>, CommittingSinkWriter<String, String> {
    private final Consumer<String> log;
    private final List<String> records = new ArrayList<>();
    private final int subtask;

    Writer(WriterInitContext init, String call) {
      subtask = init.getTaskInfo().getIndexOfThisSubtask();
      log = outside.newLog("writer", init);
      log.accept(call + " " + describe(init));
    }

    @Override
    public void write(String record, Context context) {
      log.accept("write " + record + " " + context.timestamp() + " " + context.currentWatermark());
      records.add(record);
    }

    @Override
    public void writeWatermark(Watermark watermark) {
      log.accept("writeWatermark " + watermark.getTimestamp());
    }

    @Override
    public void flush(boolean endOfInput) {
      log.accept("flush " + endOfInput);
    }

    @Override
    public Collection<String> prepareCommit() {
      log.accept("prepareCommit");
      List<String> committables = List.copyOf(records);
      records.clear();
      return committables;
    }

    @Override
    public List<String> snapshotState(long checkpoint) {
      log.accept("snapshotState " + checkpoint);
      List<String> states = new ArrayList<>();
      for (int i = 0; i < (checkpoint + subtask) % 4; i++) {
        states.add(subtask + "." + i + "@" + checkpoint);
      }
      return states;
    }

    @Override
    public void close() {}
  }
}
