package io.sinkproof.flink;

import java.util.Collection;
import java.util.List;
import java.util.concurrent.Callable;
import org.apache.flink.api.common.eventtime.Watermark;
import org.apache.flink.api.common.state.CheckpointListener;
import org.apache.flink.api.connector.sink2.Committer;
import org.apache.flink.api.connector.sink2.CommitterInitContext;
import org.apache.flink.api.connector.sink2.CommittingSinkWriter;
import org.apache.flink.api.connector.sink2.Sink;
import org.apache.flink.api.connector.sink2.SinkWriter;
import org.apache.flink.api.connector.sink2.StatefulSinkWriter;
import org.apache.flink.api.connector.sink2.SupportsWriterState;
import org.apache.flink.api.connector.sink2.WriterInitContext;
import org.apache.flink.runtime.state.FunctionInitializationContext;
import org.apache.flink.runtime.state.FunctionSnapshotContext;
import org.apache.flink.streaming.api.checkpoint.CheckpointedFunction;
import org.apache.flink.util.function.FunctionWithException;
import org.apache.flink.util.function.RunnableWithException;

/**
 * The calls that Flink's operators make to the user's code. {@link CallPatcher} sends each through
 * the public method of the same name, so that reports can name it.
 */
public final class Calls {
  private Calls() {}

  public static SinkWriter<?> createWriter(Sink<?> sink, WriterInitContext context)
      throws Exception {
    return Caller.announced(sink, "createWriter", "", () -> sink.createWriter(context));
  }

  public static <S> StatefulSinkWriter<?, S> restoreWriter(
      SupportsWriterState<?, S> sink, WriterInitContext context, Collection<S> states)
      throws Exception {
    String count = states.size() + " states";
    return Caller.announced(
        sink, "restoreWriter", count, () -> sink.restoreWriter(context, states));
  }

  public static <T> void write(SinkWriter<T> writer, T record, SinkWriter.Context context)
      throws Exception {
    Caller.quiet(writer, "write", run(() -> writer.write(record, context)));
  }

  public static void writeWatermark(SinkWriter<?> writer, Watermark watermark) throws Exception {
    Caller.quiet(writer, "writeWatermark", run(() -> writer.writeWatermark(watermark)));
  }

  public static void flush(SinkWriter<?> writer, boolean endOfInput) throws Exception {
    Caller.announced(writer, "flush", endOfInput, run(() -> writer.flush(endOfInput)));
  }

  public static Collection<?> prepareCommit(CommittingSinkWriter<?, ?> writer) throws Exception {
    return Caller.announced(writer, "prepareCommit", "", writer::prepareCommit);
  }

  public static List<?> snapshotState(StatefulSinkWriter<?, ?> writer, long id) throws Exception {
    return Caller.announced(writer, "snapshotState", id, () -> writer.snapshotState(id));
  }

  public static void snapshotState(CheckpointedFunction function, FunctionSnapshotContext context)
      throws Exception {
    long id = context.getCheckpointId();
    Caller.announced(function, "snapshotState", id, run(() -> function.snapshotState(context)));
  }

  /** CommitterOperator has createCommitter as such a function. */
  public static Object apply(FunctionWithException<Object, ?, Exception> function, Object argument)
      throws Exception {
    return argument instanceof CommitterInitContext
        ? Caller.committing(null, "createCommitter", List.of(), () -> function.apply(argument))
        : function.apply(argument);
  }

  public static <C> void commit(
      Committer<C> committer, Collection<Committer.CommitRequest<C>> requests) throws Exception {
    Caller.committing(committer, "commit", requests, run(() -> committer.commit(requests)));
  }

  public static void initializeState(
      CheckpointedFunction function, FunctionInitializationContext context) throws Exception {
    Caller.announced(function, "initializeState", "", run(() -> function.initializeState(context)));
  }

  public static void notifyCheckpointComplete(CheckpointListener listener, long id)
      throws Exception {
    Caller.announced(
        listener, "notifyCheckpointComplete", id, run(() -> listener.notifyCheckpointComplete(id)));
  }

  private static Callable<Void> run(RunnableWithException action) {
    return () -> {
      action.run();
      return null;
    };
  }
}
