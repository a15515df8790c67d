package io.sinkproof.conformance;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.apache.flink.api.common.eventtime.Watermark;
import org.apache.flink.api.common.typeinfo.Types;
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
import org.apache.flink.streaming.api.connector.sink2.CommittableMessage;
import org.apache.flink.streaming.api.connector.sink2.CommittableSummary;
import org.apache.flink.streaming.api.connector.sink2.SupportsPostCommitTopology;
import org.apache.flink.streaming.api.datastream.DataStream;

/**
 * Logs every call with its arguments. Each record becomes a committable, some commits are retried,
 * and the number of writer states varies, so that a log shows how both are redistributed.
 */
record RecordingSink()
    implements Sink<String>,
        SupportsWriterState<String, String>,
        SupportsCommitter<String>,
        SupportsPostCommitTopology<String> {
  /** The writer throws for a record that starts with this. */
  static final String REJECTED = "rejected";

  /** The first attempt of the committer throws for a record that starts with this. */
  static final String UNCOMMITTED = "uncommitted";

  @Override
  @SuppressWarnings({"deprecation", "removal"}) // Its successor differs in Flink 1.20.
  public void addPostCommitTopology(DataStream<CommittableMessage<String>> committed) {
    committed
        .filter(message -> message instanceof CommittableSummary)
        .map(
            message ->
                "summary %d with %d"
                    .formatted(
                        message.getCheckpointIdOrEOI(),
                        ((CommittableSummary<?>) message).getNumberOfCommittables()))
        .transform(
            "after", Types.STRING, new RecordingOperator.Factory(RecordingOperator.Role.AFTER))
        .uid("after");
  }

  @Override
  public StatefulSinkWriter<String, String> createWriter(WriterInitContext init) {
    return new Writer(init, "createWriter");
  }

  @Override
  public StatefulSinkWriter<String, String> restoreWriter(
      WriterInitContext init, Collection<String> states) {
    return new Writer(init, "restoreWriter " + new TreeSet<>(states));
  }

  @Override
  public Committer<String> createCommitter(CommitterInitContext init) {
    Consumer<String> log = Log.of("committer", init.getTaskInfo());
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
          }
          if (committable.startsWith(UNCOMMITTED) && init.getTaskInfo().getAttemptNumber() == 0) {
            throw new IOException(committable);
          }
        }
      }

      @Override
      public void close() {
        log.accept("close");
      }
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
    return "attempt %d of %d subtasks from %s"
        .formatted(
            init.getTaskInfo().getAttemptNumber(),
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
      log = Log.of("writer", init.getTaskInfo());
      log.accept(call + " " + describe(init));
    }

    @Override
    public void write(String record, Context context) throws IOException {
      log.accept("write " + record + " " + context.timestamp() + " " + context.currentWatermark());
      if (record.startsWith(REJECTED)) {
        throw new IOException(record);
      }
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
    public void close() {
      log.accept("close");
    }
  }
}
