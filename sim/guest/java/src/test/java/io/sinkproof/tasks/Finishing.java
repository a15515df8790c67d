package io.sinkproof.tasks;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.flink.api.common.state.ListState;
import org.apache.flink.api.common.state.ListStateDescriptor;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.core.fs.Path;
import org.apache.flink.runtime.state.StateInitializationContext;
import org.apache.flink.runtime.state.StateSnapshotContext;
import org.apache.flink.streaming.api.datastream.DataStream;
import org.apache.flink.streaming.api.operators.AbstractStreamOperator;
import org.apache.flink.streaming.api.operators.OneInputStreamOperator;
import org.apache.flink.streaming.runtime.streamrecord.StreamRecord;

/** One task stages files and another publishes them, so the first can finish before the second. */
public final class Finishing {
  private Finishing() {}

  /** Correct. */
  public static class Independent extends OnFiles {
    Flaw flaw() {
      return Flaw.NONE;
    }

    @Override
    void attach(DataStream<String> rows, Path directory) {
      rows.transform("stage", Types.STRING, new Stager(directory, flaw()))
          .uid("stage")
          .global()
          .transform("publish", Types.STRING, new Publisher(directory, flaw()))
          .uid("publish")
          .setParallelism(1);
    }
  }

  /** Wrong: it takes its own end for that of the job, and deletes what is still staged. */
  public static class CleansUpInClose extends Independent {
    @Override
    Flaw flaw() {
      return Flaw.CLEANS_UP_IN_CLOSE;
    }
  }

  /** Wrong: it leaves recovery to the first task, which is not restored once it has finished. */
  public static class RecoversInFirstTask extends Independent {
    @Override
    Flaw flaw() {
      return Flaw.RECOVERS_IN_FIRST_TASK;
    }
  }

  enum Flaw {
    NONE,
    CLEANS_UP_IN_CLOSE,
    RECOVERS_IN_FIRST_TASK
  }

  /** Keeps the names of files in its state, and may publish them when it is restored. */
  private abstract static class Keeper extends AbstractStreamOperator<String>
      implements OneInputStreamOperator<String, String> {
    private static final long serialVersionUID = 1;

    final Path directory;
    final ArrayList<String> names = new ArrayList<>();
    private final boolean recovers;
    private transient ListState<String> state;

    Keeper(Path directory, boolean recovers) {
      this.directory = directory;
      this.recovers = recovers;
    }

    @Override
    public void initializeState(StateInitializationContext context) throws Exception {
      var descriptor = new ListStateDescriptor<>("names", String.class);
      state = context.getOperatorStateStore().getListState(descriptor);
      for (String name : recovers ? state.get() : List.<String>of()) {
        OnFiles.publish(directory, name);
      }
    }

    @Override
    public void snapshotState(StateSnapshotContext context) throws Exception {
      state.update(names);
    }
  }

  private static final class Stager extends Keeper {
    private static final long serialVersionUID = 1;

    private final Flaw flaw;
    private final ArrayList<String> rows = new ArrayList<>();
    private long finalCheckpoint = Long.MAX_VALUE;
    private boolean hasEnded;
    private boolean isComplete;

    Stager(Path directory, Flaw flaw) {
      super(directory, flaw == Flaw.RECOVERS_IN_FIRST_TASK);
      this.flaw = flaw;
    }

    @Override
    public void processElement(StreamRecord<String> row) {
      rows.add(row.getValue());
    }

    @Override
    public void prepareSnapshotPreBarrier(long checkpoint) throws IOException {
      finalCheckpoint = hasEnded ? Math.min(finalCheckpoint, checkpoint) : finalCheckpoint;
      stage();
    }

    @Override
    public void finish() throws IOException {
      stage();
      hasEnded = true;
    }

    @Override
    public void notifyCheckpointComplete(long checkpoint) {
      isComplete |= checkpoint >= finalCheckpoint;
    }

    @Override
    public void close() throws Exception {
      for (String name :
          flaw == Flaw.CLEANS_UP_IN_CLOSE && isComplete ? names : List.<String>of()) {
        directory.getFileSystem().delete(new Path(directory, "." + name), false);
      }
      super.close();
    }

    private void stage() throws IOException {
      if (!rows.isEmpty()) {
        names.add(OnFiles.stage(directory, rows));
        output.collect(new StreamRecord<>(names.get(names.size() - 1)));
        rows.clear();
      }
    }
  }

  private static final class Publisher extends Keeper {
    private static final long serialVersionUID = 1;

    /** How many names each checkpoint covers. */
    private final TreeMap<Long, Integer> counts = new TreeMap<>();

    private int published;

    Publisher(Path directory, Flaw flaw) {
      super(directory, flaw != Flaw.RECOVERS_IN_FIRST_TASK);
    }

    @Override
    public void processElement(StreamRecord<String> name) {
      names.add(name.getValue());
    }

    @Override
    public void prepareSnapshotPreBarrier(long checkpoint) {
      counts.put(checkpoint, names.size());
    }

    @Override
    public void notifyCheckpointComplete(long checkpoint) throws IOException {
      Map.Entry<Long, Integer> due = counts.floorEntry(checkpoint);
      for (; due != null && published < due.getValue(); published++) {
        OnFiles.publish(directory, names.get(published));
      }
    }
  }
}
